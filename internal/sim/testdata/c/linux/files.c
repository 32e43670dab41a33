// What Linux does with files, in a directory of the test's own.
#include "linux.h"

static int create(const char *name) { return open(name, O_CREAT | O_RDWR | O_TRUNC, 0644); }

static void send_file(char **_)
{
	int s[2], f = create("sent");
	off_t from = 2;
	char b[99];
	write(f, "0123456789", 10);
	socketpair(AF_UNIX, SOCK_STREAM, 0, s);
	printf("%zd ", sendfile(s[0], f, &from, 99));
	printf("%ld ", (long)from);
	printf("%zd ", read(s[1], b, 99));
	lseek(f, 5, SEEK_SET);
	printf("%zd ", sendfile(s[0], f, NULL, 3));
	printf("%zd ", read(s[1], b, 99));
	printf("%ld\n", (long)lseek(f, 0, SEEK_CUR));
}

static void changed(char **_)
{
	struct stat a, b;
	int f = create("changed");
	fstat(f, &a);
	usleep(30 * MS);
	write(f, "x", 1);
	fstat(f, &b);
	printf("%d ", b.st_mtim.tv_nsec != a.st_mtim.tv_nsec || b.st_mtim.tv_sec != a.st_mtim.tv_sec);
	struct timespec times[2] = {{5, 0}, {6, 7}};
	futimens(f, times);
	stat("changed", &b);
	printf("%ld %ld ", (long)b.st_mtim.tv_sec, b.st_mtim.tv_nsec);
	unlink("changed");
	fstat(f, &b);
	printf("%ld\n", (long)b.st_nlink);
}

static void rare(char **_)
{
	struct timeval times[2] = {{1, 0}, {1, 0}};
	struct stat s;
	char b[9];
	close(create("rare"));
	printf("%s ", said(lchown("rare", -1, -1)));
	printf("%s ", said(syscall(SYS_utimes, "rare", times)));
	printf("%s ", said(getxattr("rare", "user.x", b, sizeof b)));
	printf("%s ", said(mkfifo("fifo", 0600)));
	printf("%s ", said(stat("fifo", &s)));
	printf("%d ", S_ISFIFO(s.st_mode));
	printf("%s\n", said(unlink("fifo")));
}

static void *reads(void *_)
{
	char b[9];
	int f = open("named", O_RDONLY);
	printf("%zd ", read(f, b, 9));
	printf("%zd\n", read(f, b, 9));
	return NULL;
}

static void named_pipe(char **_)
{
	pthread_t t;
	mkfifo("named", 0600);
	printf("%s ", said(open("named", O_WRONLY | O_NONBLOCK)));
	pthread_create(&t, NULL, reads, NULL);
	int f = open("named", O_WRONLY);
	write(f, "abc", 3);
	close(f);
	pthread_join(t, NULL);
	unlink("named");
}

static void open_files(char **_)
{
	int f = create("open"), s = socket(AF_INET, SOCK_STREAM, 0), seen = 0;
	DIR *d = opendir("/proc/self/fd");
	for (struct dirent *e; d && (e = readdir(d));)
		seen += atoi(e->d_name) == f || atoi(e->d_name) == s;
	struct stat st;
	printf("%d ", seen);
	printf("%d ", fstat(dirfd(d), &st) == 0 && S_ISDIR(st.st_mode));
	d = opendir("/proc");
	for (struct dirent *e; d && (e = readdir(d));)
		seen += atoi(e->d_name) == getpid();
	printf("%d\n", seen);
}

// A link that does not fit is cut where it is, and not where the real machine has the file.
static void cut_link(char **_)
{
	char path[40], whole[4096] = "", cut[4096];
	int same = 1;
	sprintf(path, "/proc/self/fd/%d", create("linked"));
	for (int room = readlink(path, whole, sizeof whole - 1); room > 0; room--)
		same = same && readlink(path, cut, room) == room && !memcmp(cut, whole, room);
	printf("%d %d\n", strstr(whole, "/linked") != NULL, same);
}

// Python lists its descriptors with a buffer of 280 bytes on the stack, before it starts a program.
static void small_buffer(char **_)
{
	struct { char entries[280], behind[2000]; } b = {0};
	int d = open("/proc/self/fd", O_RDONLY | O_DIRECTORY), seen = 0, fits = 1;
	for (int fd = 100; fd < 140; fd++)
		dup2(d, fd);
	d = open("/proc/self/fd", O_RDONLY | O_DIRECTORY);
	printf("%s ", said(getdents64(d, b.entries, 8)));
	for (long n; (n = getdents64(d, b.entries, sizeof b.entries)) > 0;) {
		fits = fits && n <= sizeof b.entries;
		for (struct dirent64 *e = (void *)b.entries; (char *)e < b.entries + n; e = (void *)((char *)e + e->d_reclen))
			seen += atoi(e->d_name) >= 100;
	}
	printf("%d %d %d\n", seen, fits, b.behind[0]);
}

static void read_again(char **_)
{
	char a[999], b[999];
	FILE *f = fopen("/proc/self/stat", "r");
	fgets(a, sizeof a, f);
	rewind(f);
	printf("%d ", fgets(b, sizeof b, f) && atoi(a) == atoi(b));
	printf("%d\n", pread(fileno(f), b, 10, 0) == 10);
}

static void watched(char **_)
{
	struct { struct inotify_event e; char name[256]; } got;
	int i = inotify_init1(IN_NONBLOCK), set = epoll_create1(0);
	struct epoll_event e = {EPOLLIN, {0}};
	mkdir("watched", 0755);
	int w = inotify_add_watch(i, "watched", IN_CREATE | IN_DELETE | IN_MOVED_TO | IN_CLOSE_WRITE);
	printf("%s %s ", said(w), said(epoll_ctl(set, EPOLL_CTL_ADD, i, &e)));
	close(create("watched/a"));
	rename("watched/a", "watched/b");
	unlink("watched/b");
	printf("%d ", epoll_wait(set, &e, 1, 1000));
	char b[4096];
	for (ssize_t n = read(i, b, sizeof b), at = 0; at < n; at += sizeof got.e + got.e.len) {
		memcpy(&got, b + at, sizeof got);
		printf("%#x %s ", got.e.mask, got.name);
	}
	puts("");
	rmdir("watched");
}

// It goes from the topmost directory to its own, each directory from the one above.
static void step_by_step(char **_)
{
	char path[4096];
	struct stat there, here;
	int dir = open("/", O_RDONLY | O_DIRECTORY);
	for (char *name = strtok(getcwd(path, sizeof path), "/"); name; name = strtok(NULL, "/")) {
		if (fstatat(dir, name, &there, AT_SYMLINK_NOFOLLOW) < 0)
			break;
		dir = openat(dir, name, O_RDONLY | O_DIRECTORY);
	}
	printf("%s ", said(fstat(dir, &there)));
	stat(".", &here);
	printf("%d\n", there.st_ino == here.st_ino);
}

// PostgreSQL 17 reads several pages by one call.
static void scatter(char **_)
{
	int f = create("scattered");
	char a[3] = "", b[9] = "";
	struct iovec pieces[] = {{a, 2}, {b, 8}};
	write(f, "0123456789", 10);
	printf("%s ", said(readahead(f, 0, 10)));
	printf("%zd ", preadv(f, pieces, 2, 4));
	printf("%s %s ", a, b);
	printf("%zd ", preadv2(f, pieces, 2, 1, 0));
	printf("%s\n", a);
}

const struct test files[] = {
	{"scatter", scatter}, {"small-buffer", small_buffer},
	{"send-file", send_file}, {"changed", changed}, {"rare", rare}, {"named-pipe", named_pipe}, {"open-files", open_files}, {"cut-link", cut_link},
	{"read-again", read_again}, {"watched", watched}, {"step-by-step", step_by_step}, {0},
};
