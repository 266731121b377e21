// The first thread waits for SIGTERM, as in many servers, while others make system calls. The
// program prints a line whenever that wait ends.
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <unistd.h>

static void *work(void *unused) {
	for (;;) usleep(100);
}

int main(void) {
	pthread_t thread;
	sigset_t term;
	sigemptyset(&term);
	sigaddset(&term, SIGTERM);
	pthread_sigmask(SIG_BLOCK, &term, 0);
	for (int i = 0; i < 3; i++) pthread_create(&thread, 0, work, 0);
	dprintf(1, "ready\n");
	for (int signal;;) dprintf(1, "sigwait returned %d\n", sigwait(&term, &signal));
}
