// Threads wait in calls that a stop interrupts. The program prints a line for each wait that fails,
// and for each of its timers. It has a handler only for SIGUSR1, which one thread takes.
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

static void say(const char *line) { dprintf(1, "%s\n", line); }

static void handle(int signal) {}

static void *receive(void *unused) {
	int pair[2];
	struct timeval hour = {3600};
	char byte;
	socketpair(AF_UNIX, SOCK_STREAM, 0, pair);
	setsockopt(pair[0], SOL_SOCKET, SO_RCVTIMEO, &hour, sizeof hour);
	for (;; say("recv failed")) recv(pair[0], &byte, 1, 0);
}

// tick is often between two calls.
static void *tick(void *unused) {
	struct epoll_event e;
	for (int poll = epoll_create1(0);;)
		if (epoll_wait(poll, &e, 1, 1) < 0) say("a short epoll_wait failed");
}

int main(void) {
	pthread_t thread;
	sigset_t own;
	sigemptyset(&own);
	sigaddset(&own, SIGUSR1);
	signal(SIGUSR1, handle);
	pthread_sigmask(SIG_BLOCK, &own, 0);
	pthread_create(&thread, 0, receive, 0);
	pthread_create(&thread, 0, tick, 0);
	pthread_sigmask(SIG_UNBLOCK, &own, 0);
	struct epoll_event e = {EPOLLIN};
	int poll = epoll_create1(0), limit = -1;
	epoll_ctl(poll, EPOLL_CTL_ADD, 0, &e);
	say("ready");
	for (char line[16];;) { // each line of the input is a time-out in milliseconds
		int events = epoll_wait(poll, &e, 1, limit);
		limit = -1;
		if (events > 0 && (read(0, line, sizeof line) <= 0 || sscanf(line, "%d", &limit) != 1)) return 0;
		say(events < 0 ? "epoll_wait failed" : events == 0 ? "timer" : "waiting");
	}
}
