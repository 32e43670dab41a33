// A store over HTTP that forks for each connection and keeps a file for each value. It survives power cuts.
#include <arpa/inet.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

// request reads one, and returns its body.
static char *request(int c, char *text, size_t size) {
	size_t n = 0;
	ssize_t got;
	while (n < size - 1 && (got = read(c, text + n, size - 1 - n)) > 0) {
		text[n += got] = 0;
		char *end = strstr(text, "\r\n\r\n"), *length = strcasestr(text, "content-length:");
		if (end && strlen(end + 4) >= (length && length < end ? strtoul(length + 15, NULL, 10) : 0))
			return end + 4;
	}
	exit(0);
}

static void save(const char *key, const char *value) {
	char temp[128];
	snprintf(temp, sizeof temp, "%s.%d", key, getpid());
	int f = open(temp, O_CREAT | O_WRONLY | O_TRUNC, 0644);
	if (f < 0 || write(f, value, strlen(value)) < 0 || fsync(f) || rename(temp, key)) {
		perror(key);
		exit(1);
	}
}

static void answer(int c) {
	char text[4096], key[64], value[1024] = "null", *body = request(c, text, sizeof text);
	if (sscanf(text, "%*s /%63[a-z0-9]", key) != 1)
		exit(1);
	if (!strncmp(text, "PUT", 3))
		save(key, body);
	int f = open(key, O_RDONLY);
	// A read syncs too: it may have met a value whose writer has not got here yet.
	if (fsync(open(".", O_RDONLY)))
		exit(1);
	ssize_t n = f < 0 ? -1 : read(f, value, sizeof value - 1);
	if (n >= 0)
		value[n] = 0;
	dprintf(c, "HTTP/1.1 200 OK\r\nContent-Length: %zu\r\nConnection: close\r\n\r\n%s", strlen(value), value);
	exit(0);
}

int main(void) {
	struct sockaddr_in at = {.sin_family = AF_INET, .sin_port = htons(8080)};
	int l = socket(AF_INET, SOCK_STREAM, 0), yes = 1;
	setsockopt(l, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
	signal(SIGCHLD, SIG_IGN);
	if (chdir("/data") || bind(l, (struct sockaddr *)&at, sizeof at) || listen(l, 128)) {
		perror("store");
		return 1;
	}
	for (int c;; close(c))
		if ((c = accept(l, NULL, NULL)) >= 0 && fork() == 0)
			answer(c);
}
