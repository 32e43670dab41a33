// What Linux does with sockets, pipes and who waits for them.
#include "linux.h"

static struct sockaddr_in at(int port)
{
	return (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
}

static int port_of(int s)
{
	struct sockaddr_in a;
	socklen_t size = sizeof a;
	getsockname(s, (void *)&a, &size);
	return ntohs(a.sin_port);
}

// open_at makes a socket with an address, and an option set; port 0 is any.
static int open_at(int type, int port, int option)
{
	int s = socket(AF_INET, type, 0), on = 1;
	struct sockaddr_in a = at(port);
	if (option)
		setsockopt(s, SOL_SOCKET, option, &on, sizeof on);
	return bind(s, (void *)&a, sizeof a) ? -1 : s;
}

static int dial(int port, int flags)
{
	int s = socket(AF_INET, SOCK_STREAM | flags, 0);
	struct sockaddr_in a = at(port);
	return connect(s, (void *)&a, sizeof a) && errno != EINPROGRESS ? -1 : s;
}

// pair makes a connection.
static void pair(int s[2])
{
	int l = open_at(SOCK_STREAM, 0, 0);
	listen(l, 5);
	s[0] = dial(port_of(l), 0);
	s[1] = accept(l, NULL, NULL);
	close(l);
}

static void *drains(void *fd)
{
	static char b[1 << 20];
	usleep(20 * MS);
	while (read(*(int *)fd, b, sizeof b) > 0)
		;
	return NULL;
}

// A write that was cut short means that there is no room: an edge tells when there is.
static void short_write(char **_)
{
	int s[2], set = epoll_create1(0);
	struct epoll_event e = {EPOLLIN | EPOLLOUT | EPOLLET, {0}};
	size_t size = 64 << 20;
	char *b = calloc(1, size);
	pthread_t t;
	pair(s);
	fcntl(s[0], F_SETFL, O_NONBLOCK);
	epoll_ctl(set, EPOLL_CTL_ADD, s[0], &e);
	printf("%d ", epoll_wait(set, &e, 1, 1000));
	ssize_t n = write(s[0], b, size);
	pthread_create(&t, NULL, drains, &s[1]);
	printf("%d %d ", n > 0 && n < (ssize_t)size, epoll_wait(set, &e, 1, 5000));
	printf("%d\n", !!(e.events & EPOLLOUT));
}

static void whole_write(char **_)
{
	int s[2];
	size_t size = 4 << 20;
	char *b = calloc(1, size);
	pthread_t t;
	pair(s);
	pthread_create(&t, NULL, drains, &s[1]);
	printf("%d ", write(s[0], b, size) == (ssize_t)size);
	pipe(pipes);
	pthread_create(&t, NULL, drains, &pipes[0]);
	printf("%d\n", write(pipes[1], b, size) == (ssize_t)size);
}

static void *halves(void *fd)
{
	write(*(int *)fd, "abc", 3);
	usleep(20 * MS);
	write(*(int *)fd, "def", 3);
	close(*(int *)fd);
	return NULL;
}

static void wait_for_all(char **_)
{
	int s[2];
	char b[9];
	pthread_t t;
	pair(s);
	pthread_create(&t, NULL, halves, &s[1]);
	usleep(10 * MS);
	printf("%zd ", recv(s[0], b, 5, MSG_WAITALL));
	printf("%zd\n", recv(s[0], b, 9, MSG_WAITALL));
}

static void time_limits(char **_)
{
	int s[2];
	char *b = calloc(1, 64 << 20);
	struct timeval limit = {0, 50 * MS};
	pair(s);
	setsockopt(s[0], SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
	setsockopt(s[0], SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
	elapsed();
	printf("%s ", said(recv(s[0], b, 1, 0)));
	printf("%d ", elapsed() >= 50);
	printf("%d\n", write(s[0], b, 64 << 20) > 0);
}

static void broken_pipe(char **_)
{
	int s[2], status;
	if (!fork()) {
		pipe(pipes);
		close(pipes[0]);
		write(pipes[1], "x", 1);
		_exit(1);
	}
	wait(&status);
	printf("%d ", WIFSIGNALED(status) && WTERMSIG(status) == SIGPIPE);
	socketpair(AF_UNIX, SOCK_STREAM, 0, s);
	close(s[1]);
	printf("%s ", said(send(s[0], "x", 1, MSG_NOSIGNAL)));
	handle(SIGPIPE, 0);
	printf("%s ", said(write(s[0], "x", 1)));
	printf("%d\n", rang == SIGPIPE);
}

static void shared_port(char **_)
{
	int a = open_at(SOCK_STREAM, 0, SO_REUSEPORT), port = port_of(a), b = open_at(SOCK_STREAM, port, SO_REUSEPORT);
	printf("%s ", said(listen(a, 5)));
	printf("%s ", said(listen(b, 5)));
	printf("%s ", said(open_at(SOCK_STREAM, port, 0)));
	int seen[2] = {0, 0};
	struct pollfd p[2] = {{a, POLLIN, 0}, {b, POLLIN, 0}};
	for (int i = 0; i < 64; i++) {
		dial(port, 0);
		poll(p, 2, 1000);
		for (int j = 0; j < 2; j++)
			if (p[j].revents)
				close(accept(p[j].fd, NULL, NULL)), seen[j]++;
	}
	printf("%d %d\n", seen[0] > 0, seen[1] > 0);
}

// A port is taken: by who has not listened yet, and for a while by connections that its server has closed.
static void taken(char **_)
{
	int l = open_at(SOCK_STREAM, 0, SO_REUSEADDR), port = port_of(l);
	printf("%s ", said(open_at(SOCK_STREAM, port, 0)));
	listen(l, 5);
	int c = dial(port, 0), s = accept(l, NULL, NULL);
	close(s);
	usleep(10 * MS);
	close(c), close(l);
	usleep(10 * MS);
	printf("%s ", said(open_at(SOCK_STREAM, port, 0)));
	printf("%s\n", said(open_at(SOCK_STREAM, port, SO_REUSEADDR)));
}

static int listener;

static void *shuts(void *_)
{
	usleep(20 * MS);
	shutdown(listener, SHUT_RDWR);
	return NULL;
}

static void shut_listener(char **_)
{
	pthread_t t;
	listener = open_at(SOCK_STREAM, 0, 0);
	int port = port_of(listener);
	listen(listener, 5);
	pthread_create(&t, NULL, shuts, NULL);
	printf("%s ", said(accept(listener, NULL, NULL)));
	printf("%s\n", said(dial(port, 0)));
}

static void backlog(char **_)
{
	int l = open_at(SOCK_STREAM, 0, 0), n = 0;
	listen(l, 3);
	for (; n < 20; n++) {
		struct pollfd p = {dial(port_of(l), SOCK_NONBLOCK), POLLOUT, 0};
		if (poll(&p, 1, 50) != 1)
			break;
	}
	printf("%d\n", n);
}

// A connect that does not wait tells by the next one what became of it, and then tries again.
static void connect_again(char **_)
{
	int l = open_at(SOCK_STREAM, 0, 0), s = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0), error;
	socklen_t size = sizeof error;
	struct sockaddr_in a = at(port_of(l));
	for (int i = 0; i < 6; i++) {
		printf("%s ", said(connect(s, (void *)&a, sizeof a)));
		usleep(10 * MS);
		if (i == 2)
			getsockopt(s, SOL_SOCKET, SO_ERROR, &error, &size);
	}
	listen(l, 0);
	for (int i = 0; i < 3; i++)
		dial(port_of(l), SOCK_NONBLOCK);
	usleep(10 * MS);
	s = dial(port_of(l), SOCK_NONBLOCK);
	printf("%s\n", said(connect(s, (void *)&a, sizeof a)));
}

// Empty pieces of a message end nothing.
static void gather(char **_)
{
	int s[2];
	char b[9], c[9];
	struct iovec from[] = {{"ab", 2}, {"", 0}, {"cde", 3}, {"", 0}, {"f", 1}}, to[] = {{b, 2}, {b, 0}, {c, 9}};
	struct msghdr m = {.msg_iov = from, .msg_iovlen = 5};
	pair(s);
	printf("%zd ", sendmsg(s[0], &m, 0));
	usleep(10 * MS);
	printf("%zd ", readv(s[1], to, 3));
	from[0].iov_len = 0;
	printf("%zd ", writev(s[0], from, 5));
	usleep(10 * MS);
	m = (struct msghdr){.msg_iov = to, .msg_iovlen = 3};
	printf("%zd %.2s%.2s\n", recvmsg(s[1], &m, 0), b, c);
}

// listed counts the lines of a table that have a port in some state.
static int listed(const char *table, int port, const char *state)
{
	char line[300], has[20];
	int n = 0;
	FILE *f = fopen(table, "r");
	sprintf(has, ":%04X ", port);
	while (f && fgets(line, sizeof line, f)) {
		char *at = strstr(line, has), *is = strchr(line, ':');
		n += at && at < is + 40 && strstr(line, state) != NULL;
	}
	fclose(f);
	return n;
}

static void tables(char **_)
{
	int l = open_at(SOCK_STREAM, 0, 0), port = port_of(l), u = open_at(SOCK_DGRAM, 0, 0);
	printf("%d ", listed("/proc/net/tcp", port, " 0A "));
	listen(l, 1);
	printf("%d ", listed("/proc/net/tcp", port, " 0A "));
	int c = dial(port, 0);
	printf("%d ", listed("/proc/self/net/tcp", port_of(c), " 01 ") > 0);
	printf("%d\n", listed("/proc/net/udp", port_of(u), " 07 "));
}

// The link of another process's descriptor has the number by which the table of sockets knows it.
static void whose_socket(char **_)
{
	char path[40], link[40] = "", inode[40];
	int l = open_at(SOCK_STREAM, 0, 0), port = port_of(l);
	unsigned long n = 0;
	listen(l, 1);
	sprintf(path, "/proc/%d/fd/%d", getpid(), l);
	if (fork() == 0) {
		close(l);
		readlink(path, link, sizeof link - 1);
		printf("%d ", sscanf(link, "socket:[%lu]", &n));
		sprintf(inode, " %lu 1 ", n);
		printf("%d\n", listed("/proc/net/tcp", port, inode));
		exit(0);
	}
	wait(0);
}

static void linger(char **_)
{
	int s[2];
	char b;
	struct linger l = {1, 0};
	pair(s);
	setsockopt(s[1], SOL_SOCKET, SO_LINGER, &l, sizeof l);
	close(s[1]);
	printf("%s\n", said(read(s[0], &b, 1)));
}

static void options(char **_)
{
	int s = socket(AF_INET, SOCK_STREAM, 0), v = 0, on = 1;
	socklen_t size = sizeof v;
	struct stat st;
	fstat(s, &st);
	printf("%d ", S_ISSOCK(st.st_mode));
	getsockopt(s, SOL_SOCKET, SO_PROTOCOL, &v, &size);
	printf("%d ", v);
	setsockopt(s, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on);
	getsockopt(s, SOL_SOCKET, SO_KEEPALIVE, &v, &size);
	printf("%d ", v);
	setsockopt(s, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
	getsockopt(s, IPPROTO_TCP, TCP_NODELAY, &v, &size);
	printf("%d ", v);
	s = open_at(SOCK_STREAM, 0, 0);
	listen(s, 1);
	getsockopt(s, SOL_SOCKET, SO_ACCEPTCONN, &v, &size);
	printf("%d\n", v);
}

static void datagrams(char **_)
{
	char b[9];
	int s = open_at(SOCK_DGRAM, 0, 0), port = port_of(s), other = open_at(SOCK_DGRAM, 0, 0);
	struct sockaddr_in a = at(port), b9 = at(port_of(other));
	struct iovec v = {"abcdef", 6};
	struct mmsghdr m[2] = {{{&a, sizeof a, &v, 1, 0, 0, 0}, 0}, {{&a, sizeof a, &v, 1, 0, 0, 0}, 0}};
	printf("%d ", sendmmsg(other, m, 2, 0));
	usleep(10 * MS);
	printf("%zd ", recv(s, b, 9, MSG_PEEK));
	printf("%zd ", recv(s, b, 3, MSG_TRUNC));
	v = (struct iovec){b, 9}, m[0].msg_hdr.msg_name = m[1].msg_hdr.msg_name = NULL;
	printf("%d %u ", recvmmsg(s, m, 2, MSG_DONTWAIT, NULL), m[0].msg_len);
	connect(s, (void *)&b9, sizeof b9); // it hears nobody else from now on
	sendto(open_at(SOCK_DGRAM, 0, 0), "x", 1, 0, (void *)&a, sizeof a);
	usleep(10 * MS);
	printf("%s ", said(recv(s, b, 9, MSG_DONTWAIT)));
	close(other);
	send(s, "x", 1, 0);
	usleep(10 * MS);
	printf("%s ", said(send(s, "x", 1, 0)));
	close(s);
	printf("%s\n", said(open_at(SOCK_DGRAM, port, 0)));
}

static void boundaries(char **_)
{
	int types[] = {SOCK_STREAM, SOCK_DGRAM, SOCK_SEQPACKET}, s[2];
	char b[9];
	for (int i = 0; i < 3; i++) {
		struct sockaddr_un a;
		socklen_t size = sizeof a;
		socketpair(AF_UNIX, types[i], 0, s);
		write(s[0], "ab", 2), write(s[0], "cd", 2);
		printf("%zd ", read(s[1], b, 9));
		printf("%s ", said(getpeername(s[0], (void *)&a, &size)));
		printf("%d ", a.sun_family == AF_UNIX);
	}
	struct sockaddr_un a = {AF_UNIX, "\0linux-test"};
	int log = socket(AF_UNIX, SOCK_DGRAM, 0), to = socket(AF_UNIX, SOCK_DGRAM, 0);
	printf("%s ", said(bind(log, (void *)&a, sizeof a)));
	printf("%s ", said(connect(to, (void *)&a, sizeof a)));
	send(to, "ab", 2, 0), send(to, "cd", 2, 0);
	printf("%zd\n", read(log, b, 9));
}

static void polls(char **_)
{
	int s[2], inner = epoll_create1(0), outer = epoll_create1(0);
	struct epoll_event e = {EPOLLIN, {0}};
	struct pollfd p = {99, POLLIN, 0};
	poll(&p, 1, 0);
	printf("%#x ", p.revents);
	pipe(pipes);
	epoll_ctl(inner, EPOLL_CTL_ADD, pipes[0], &e);
	epoll_ctl(outer, EPOLL_CTL_ADD, inner, &e);
	printf("%d ", epoll_wait(outer, &e, 1, 0));
	write(pipes[1], "x", 1);
	p = (struct pollfd){pipes[0], POLLRDNORM, 0};
	poll(&p, 1, 100);
	printf("%#x %d ", p.revents, epoll_wait(outer, &e, 1, 100));
	printf("%#o %#o ", fcntl(pipes[0], F_GETFL), fcntl(pipes[1], F_GETFL));
	close(pipes[0]);
	p = (struct pollfd){pipes[1], 0, 0};
	poll(&p, 1, 100);
	printf("%#x ", p.revents);
	socketpair(AF_UNIX, SOCK_STREAM, 0, s);
	close(s[1]);
	p = (struct pollfd){s[0], 0, 0};
	poll(&p, 1, 100);
	printf("%#x\n", p.revents);
}

static void semaphore(char **_)
{
	unsigned long v = 0;
	int f = eventfd(2, EFD_SEMAPHORE | EFD_NONBLOCK);
	for (int i = 0; i < 3; i++)
		read(f, &v, 8), printf("%lu ", v), v = 0;
	puts("");
}

static void interfaces(char **_)
{
	struct ifaddrs *all = NULL;
	struct ifreq_list { int size; void *at; } list = {0, NULL};
	int found = 0;
	printf("%s ", said(getifaddrs(&all)));
	for (struct ifaddrs *i = all; i; i = i->ifa_next)
		if (!strcmp(i->ifa_name, "lo") && i->ifa_addr && i->ifa_addr->sa_family == AF_INET)
			found = ((struct sockaddr_in *)i->ifa_addr)->sin_addr.s_addr == htonl(INADDR_LOOPBACK);
	printf("%d ", found);
	printf("%s ", said(ioctl(socket(AF_INET, SOCK_DGRAM, 0), 0x8912, &list)));
	printf("%d\n", list.size >= 40);
}

// An answer is cut to the room that a program has for it.
static void little_room(char **_)
{
	char b[] = "----";
	socklen_t room = 1;
	getsockopt(socket(AF_INET, SOCK_STREAM, 0), SOL_SOCKET, SO_TYPE, b, &room);
	printf("%d %d %s ", room, b[0], b + 1);
	printf("%s %s\n", said(read(eventfd(1, 0), b, 4)), b + 1);
}

const struct test sockets[] = {
	{"little-room", little_room},
	{"short-write", short_write}, {"whole-write", whole_write}, {"wait-for-all", wait_for_all}, {"time-limits", time_limits},
	{"broken-pipe", broken_pipe}, {"shared-port", shared_port}, {"taken", taken}, {"shut-listener", shut_listener}, {"backlog", backlog}, {"connect-again", connect_again},
	{"gather", gather}, {"tables", tables}, {"whose-socket", whose_socket}, {"linger", linger}, {"options", options}, {"datagrams", datagrams}, {"boundaries", boundaries}, {"polls", polls},
	{"semaphore", semaphore}, {"interfaces", interfaces}, {0},
};
