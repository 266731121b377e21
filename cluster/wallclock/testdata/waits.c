// For each number of ms on its input, waits that long in several ways at once. All but the last
// two have a deadline on the wall clock. It prints "waiting", then how many ms each way took.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <mqueue.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static long ms;
static pthread_mutex_t taken = PTHREAD_MUTEX_INITIALIZER;
static pthread_barrier_t ready;

static void check(int ok, const char *what) {
	if (!ok) {
		perror(what);
		exit(1);
	}
}

static void condition(clockid_t clock, const struct timespec *at) {
	pthread_mutex_t m = PTHREAD_MUTEX_INITIALIZER;
	pthread_cond_t c = PTHREAD_COND_INITIALIZER;
	pthread_mutex_lock(&m);
	check(pthread_cond_timedwait(&c, &m, at) == ETIMEDOUT, "condition");
}

static void semaphore(clockid_t clock, const struct timespec *at) {
	sem_t s;
	sem_init(&s, 0, 0);
	check(sem_timedwait(&s, at) && errno == ETIMEDOUT, "semaphore");
}

static void mutex(clockid_t clock, const struct timespec *at) {
	check(pthread_mutex_timedlock(&taken, at) == ETIMEDOUT, "mutex");
}

static void asleep(clockid_t clock, const struct timespec *at) {
	check(!clock_nanosleep(clock, TIMER_ABSTIME, at, NULL), "sleep");
}

static void child(clockid_t clock, const struct timespec *at) {
	int status, pid = fork();
	if (!pid)
		_exit(clock_nanosleep(clock, TIMER_ABSTIME, at, NULL));
	check(waitpid(pid, &status, 0) == pid && !status, "child");
}

static void queue(clockid_t clock, const struct timespec *at) {
	char name[32], message;
	sprintf(name, "/schism-test-%d", getpid());
	mqd_t q = mq_open(name, O_CREAT | O_RDWR, 0600, &(struct mq_attr){.mq_maxmsg = 1, .mq_msgsize = 1});
	mq_unlink(name);
	check(mq_timedreceive(q, &message, 1, NULL, at) < 0 && errno == ETIMEDOUT, "queue");
	mq_close(q);
}

static void timerfd(clockid_t clock, const struct timespec *at) {
	long count;
	int fd = timerfd_create(clock, 0);
	timerfd_settime(fd, TFD_TIMER_ABSTIME, &(struct itimerspec){.it_value = *at}, NULL);
	check(read(fd, &count, sizeof count) > 0, "timerfd");
	close(fd);
}

static sigset_t alarms;

static void timer(clockid_t clock, const struct timespec *at) {
	timer_t t;
	timer_create(clock, NULL, &t);
	timer_settime(t, TIMER_ABSTIME, &(struct itimerspec){.it_value = *at}, NULL);
	while (sigwaitinfo(&alarms, NULL) < 0)
		;
	timer_delete(t);
}

static struct way {
	const char *name;
	void (*wait)(clockid_t, const struct timespec *);
	clockid_t clock;
	pthread_t thread;
	long took;
} ways[] = {
	{"condition", condition}, {"semaphore", semaphore}, {"mutex", mutex}, {"sleep", asleep},
	{"child", child}, {"queue", queue}, {"timerfd", timerfd}, {"timer", timer},
	{"monotonic-sleep", asleep, CLOCK_MONOTONIC}, {"monotonic-timerfd", timerfd, CLOCK_MONOTONIC},
};

static long now(clockid_t clock) {
	struct timespec t;
	clock_gettime(clock, &t);
	return t.tv_sec * 1000000000 + t.tv_nsec;
}

static void *measure(void *argument) {
	struct way *w = argument;
	long began = now(CLOCK_MONOTONIC), end = now(w->clock) + ms * 1000000;
	struct timespec at = {end / 1000000000, end % 1000000000};
	pthread_barrier_wait(&ready);
	w->wait(w->clock, &at);
	check(at.tv_sec * 1000000000 + at.tv_nsec == end, "the deadline has changed");
	w->took = (now(CLOCK_MONOTONIC) - began) / 1000000;
	return NULL;
}

// The argument says how many of the ways it uses.
int main(int argc, char **argv) {
	int count = argc > 1 ? atoi(argv[1]) : sizeof ways / sizeof *ways;
	sigaddset(&alarms, SIGALRM);
	sigprocmask(SIG_BLOCK, &alarms, NULL);
	pthread_mutex_lock(&taken);
	pthread_barrier_init(&ready, NULL, count + 1);
	setvbuf(stdout, NULL, _IOLBF, 0);
	for (puts("ready"); scanf("%ld", &ms) == 1; puts("")) {
		for (int i = 0; i < count; i++)
			pthread_create(&ways[i].thread, NULL, measure, &ways[i]);
		pthread_barrier_wait(&ready);
		puts("waiting");
		for (int i = 0; i < count; i++) {
			pthread_join(ways[i].thread, NULL);
			printf("%s=%ld ", ways[i].name, ways[i].took);
		}
	}
}
