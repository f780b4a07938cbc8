/*
 * Lets a test advance the clocks of a JVM, and refuse its new threads. The JVM preloads this library, and the test writes
 * the file that TEST_SHIM names. libfaketime would not end the waits that have already begun.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

static const int64_t SECOND = 1000000000;

/* How often a timed wait looks at the clock. */
static const int64_t SLICE = 100000000;

static volatile struct {
    int64_t skipped_nanos;
    int64_t refuses_threads;
} *shared;

static int (*real_clock)(clockid_t, struct timespec *);
static int (*real_create)(pthread_t *, const pthread_attr_t *, void *(*)(void *), void *);

__attribute__((constructor)) static void load(void) {
    int file = open(getenv("TEST_SHIM"), O_RDONLY);
    shared = mmap(NULL, sizeof *shared, PROT_READ, MAP_SHARED, file, 0);
    if (shared == MAP_FAILED) abort();
    close(file);
    real_clock = dlsym(RTLD_NEXT, "clock_gettime");
    real_create = dlsym(RTLD_NEXT, "pthread_create");
}

static int64_t nanos_of(const struct timespec *time) {
    return time->tv_sec * SECOND + time->tv_nsec;
}

static struct timespec time_of(int64_t nanos) {
    return (struct timespec){nanos / SECOND, nanos % SECOND};
}

static int64_t real_now(clockid_t clock) {
    struct timespec now;
    real_clock(clock, &now);
    return nanos_of(&now);
}

int clock_gettime(clockid_t clock, struct timespec *now) {
    if (real_clock == NULL) load();
    if (clock != CLOCK_MONOTONIC && clock != CLOCK_REALTIME) return real_clock(clock, now);
    *now = time_of(real_now(clock) + shared->skipped_nanos);
    return 0;
}

/* A slice that ends before the deadline is a spurious wake-up, which POSIX allows. */
int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *deadline) {
    /* The condition does not reveal its clock, but HotSpot waits at most three years, and no host is up for thirty. */
    clockid_t clock = deadline->tv_sec > 1000000000 ? CLOCK_REALTIME : CLOCK_MONOTONIC;
    int64_t left = nanos_of(deadline) - real_now(clock) - shared->skipped_nanos;
    if (left <= 0) return ETIMEDOUT;
    struct timespec end = time_of(real_now(CLOCK_MONOTONIC) + (left < SLICE ? left : SLICE));
    int result = pthread_cond_clockwait(condition, mutex, CLOCK_MONOTONIC, &end);
    return result == ETIMEDOUT && left > SLICE ? 0 : result;
}

/* This is what a container's limit on processes causes. Unlike RLIMIT_NPROC, it also applies to root. */
int pthread_create(pthread_t *thread, const pthread_attr_t *attributes, void *(*start)(void *), void *argument) {
    return shared->refuses_threads ? EAGAIN : real_create(thread, attributes, start, argument);
}
