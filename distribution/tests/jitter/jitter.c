/*
 * Delays the threads of a test's JVM where a busy machine preempts them: after a thread has woken
 * another, and when it wakes itself. A test that passes only because one thread is usually first
 * then fails in a few runs, not in one of a hundred. See jitter.sh.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

/* A thread sleeps a fifth of its time at most, so that tests with many messages still end. */
enum { SHARE = 5, MAX_CREDIT_MICROS = 40000, ONE_CALL_IN = 4 };

static int enabled;
static __thread long credit_micros, credited_at;
static __thread unsigned seed;

__attribute__((constructor)) static void enable_in_tests(void) {
  char command[8192];
  int file = open("/proc/self/cmdline", O_RDONLY);
  ssize_t length = read(file, command, sizeof command);
  close(file);
  enabled = length > 0 && memmem(command, length, "surefirebooter", 14);
}

/* A delay of the JVM's own threads stops all others alike, which reorders nothing. */
static int belongs_to_the_jvm(void) {
  static const char *prefixes[] = {"GC ", "G1 ", "VM ", "C1 ", "C2 "};
  char name[16];
  prctl(PR_GET_NAME, name);
  for (size_t i = 0; i < sizeof prefixes / sizeof *prefixes; i++) {
    if (!strncmp(name, prefixes[i], 3)) return 1;
  }
  return 0;
}

static int is_socket(int descriptor) {
  struct stat status;
  return !fstat(descriptor, &status) && S_ISSOCK(status.st_mode);
}

static long micros_to_sleep(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  long now = time.tv_sec * 1000000 + time.tv_nsec / 1000;
  if (!seed) seed = time.tv_nsec;
  credit_micros += (now - credited_at) / SHARE;
  credited_at = now;
  if (credit_micros > MAX_CREDIT_MICROS) credit_micros = MAX_CREDIT_MICROS;
  if (credit_micros <= 0 || rand_r(&seed) % ONE_CALL_IN) return 0;
  return 500L << rand_r(&seed) % 6;
}

#define DELAY_AFTER(type, name, parameters, arguments, condition) \
  type name parameters {                                          \
    static type(*original) parameters;                            \
    if (!original) original = dlsym(RTLD_NEXT, #name);            \
    type result = original arguments;                             \
    int error = errno;                                            \
    long micros = enabled ? micros_to_sleep() : 0;                \
    if (micros && (condition) && !belongs_to_the_jvm()) {         \
      credit_micros -= micros;                                    \
      usleep(micros);                                             \
    }                                                             \
    errno = error;                                                \
    return result;                                                \
  }

DELAY_AFTER(ssize_t, write, (int d, const void *b, size_t n), (d, b, n), is_socket(d))
DELAY_AFTER(ssize_t, writev, (int d, const struct iovec *v, int n), (d, v, n), is_socket(d))
DELAY_AFTER(ssize_t, send, (int d, const void *b, size_t n, int f), (d, b, n, f), 1)
DELAY_AFTER(int, shutdown, (int d, int how), (d, how), 1)
DELAY_AFTER(int, eventfd_write, (int d, eventfd_t v), (d, v), 1)
DELAY_AFTER(int, fdatasync, (int d), (d), 1)
DELAY_AFTER(int, epoll_wait, (int d, struct epoll_event *e, int n, int t), (d, e, n, t), result > 0)
DELAY_AFTER(int, epoll_pwait2,
            (int d, struct epoll_event *e, int n, const struct timespec *t, const sigset_t *s),
            (d, e, n, t, s), result > 0)
DELAY_AFTER(int, pthread_cond_signal, (pthread_cond_t * c), (c), 1)
DELAY_AFTER(int, pthread_cond_wait, (pthread_cond_t * c, pthread_mutex_t *m), (c, m), 1)
DELAY_AFTER(int, pthread_cond_timedwait,
            (pthread_cond_t * c, pthread_mutex_t *m, const struct timespec *t), (c, m, t), 1)

/* The peer sees the end of a connection at once, before the closing thread has updated its counts. */
int close(int descriptor) {
  static int (*original)(int);
  if (!original) original = dlsym(RTLD_NEXT, "close");
  long micros = enabled && is_socket(descriptor) ? micros_to_sleep() : 0;
  int result = original(descriptor);
  if (micros && !result) {
    credit_micros -= micros;
    usleep(micros);
  }
  return result;
}
