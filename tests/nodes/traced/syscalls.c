// An echo node that first runs the scenario named by its first argument. Each
// scenario exercises some system calls and logs its observations to stderr.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/file.h>
#include <sys/resource.h>
#include <sys/select.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { MS = 1000000, LARGE = 3000000 };

// Every timeout lasts one second.
static const struct timespec SECOND = {.tv_sec = 1};
static const struct itimerspec IN_A_SECOND = {.it_value.tv_sec = 1};

static char *program;
static char node_id[32];
static long started;
static int ends[2];
static sem_t semaphore;
static char large[LARGE + 1];

static long read_ms(clockid_t clock) {
  struct timespec now;
  clock_gettime(clock, &now);
  return now.tv_sec * 1000 + now.tv_nsec / MS;
}

static void report(const char *name, long value) {
  fprintf(stderr, "%s=%ld\n", name, value);
}

// Reports the time since the scenario began, in tenths of a second.
static void report_tenths(void) {
  report("tenths", (read_ms(CLOCK_MONOTONIC) - started + 50) / 100);
}

static void ignore(int signal) { (void)signal; }

static void catch_signal(int signal, int flags) {
  struct sigaction action = {.sa_handler = ignore, .sa_flags = flags};
  sigaction(signal, &action, NULL);
}

static pthread_t start(void *(*run)(void *)) {
  pthread_t thread;
  pthread_create(&thread, NULL, run, NULL);
  return thread;
}

static void *idle(void *unused) {
  for (;;) pause();
  return unused;
}

static void *write_later(void *unused) {
  sleep(1);
  write(ends[1], "x", 1);
  return unused;
}

static void *post_later(void *unused) {
  sleep(2);
  sem_post(&semaphore);
  return unused;
}

static void *sleep_long(void *unused) {
  struct timespec left = {.tv_sec = 5};
  report("interrupted", nanosleep(&left, &left) < 0 && errno == EINTR);
  report("left", (left.tv_sec * 1000 + left.tv_nsec / MS + 500) / 1000);
  return unused;
}

static void *read_forever(void *unused) {
  char byte;
  read(ends[0], &byte, 1);
  return unused;
}

static void *exec_sleep(void *unused) {
  report("failed", execl("/no/such/program", "none", NULL) < 0);
  execl(program, program, "nanosleep", NULL);
  return unused;
}

static void *tick(void *unused) {
  for (;;) {
    report("monotonic", read_ms(CLOCK_MONOTONIC));
    report("wall", read_ms(CLOCK_REALTIME));
    usleep(100000);
  }
  return unused;
}

static void report_child(pid_t child) {
  int status;
  waitpid(child, &status, 0);
  if (WIFEXITED(status)) report("status", WEXITSTATUS(status));
  else report("signal", WTERMSIG(status));
}

static pid_t fork_idle(void) {
  pid_t child = fork();
  if (child == 0) idle(NULL);
  return child;
}

static void start_posix_timer(void) {
  timer_t timer;
  timer_create(CLOCK_MONOTONIC, NULL, &timer);
  timer_settime(timer, 0, &IN_A_SECOND, NULL);
}

static int start_timerfd(void) {
  int timer = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC);
  timerfd_settime(timer, 0, &IN_A_SECOND, NULL);
  return timer;
}

#define SCENARIO(name) if (strcmp(scenario, name) == 0)

static void wait_for_time(const char *scenario) {
  SCENARIO("nanosleep") nanosleep(&SECOND, NULL);
  SCENARIO("absolute-sleep") {
    struct timespec until;
    clock_gettime(CLOCK_REALTIME, &until);
    until.tv_sec++;
    clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &until, NULL);
  }
  SCENARIO("select") select(0, NULL, NULL, NULL, &(struct timeval){1, 0});
  SCENARIO("poll") poll(&(struct pollfd){ends[0], POLLIN, 0}, 1, 1000);
  SCENARIO("epoll") {
    struct epoll_event event;
    epoll_wait(epoll_create1(0), &event, 1, 1000);
  }
  SCENARIO("timerfd") {
    uint64_t count;
    read(start_timerfd(), &count, sizeof count);
  }
  SCENARIO("alarm") {
    catch_signal(SIGALRM, 0);
    alarm(1);
    pause();
  }
  SCENARIO("posix-timer") {
    catch_signal(SIGALRM, 0);
    start_posix_timer();
    pause();
  }
  SCENARIO("select-remainder") {
    fd_set readable;
    FD_ZERO(&readable);
    FD_SET(ends[0], &readable);
    struct timeval left = {.tv_sec = 3};
    start(write_later);
    report("ready", select(ends[0] + 1, &readable, NULL, NULL, &left));
    report("left", left.tv_sec + (left.tv_usec >= 500000));
  }
  SCENARIO("close-range") {
    int timer = start_timerfd();
    syscall(SYS_close_range, timer, timer, 0);
    fcntl(ends[1], F_DUPFD, timer);
    report("ready", poll(&(struct pollfd){ends[0], POLLIN, 0}, 1, 2000));
  }
}

static void use_signals(const char *scenario) {
  SCENARIO("wake-thread") {
    catch_signal(SIGUSR1, 0);
    pthread_t sleeper = start(sleep_long);
    sleep(1);
    pthread_kill(sleeper, SIGUSR1);
    pthread_join(sleeper, NULL);
  }
  SCENARIO("wake-main") {
    catch_signal(SIGALRM, 0);
    for (int i = 0; i < 8; i++) start(idle);
    alarm(1);
    sleep_long(NULL);
  }
  SCENARIO("restart") {
    catch_signal(SIGALRM, SA_RESTART);
    sem_init(&semaphore, 0, 0);
    start(post_later);
    alarm(1);
    report("result", sem_wait(&semaphore));
  }
  SCENARIO("cancel") {
    pthread_t reader = start(read_forever);
    sleep(1);
    pthread_cancel(reader);
    pthread_join(reader, NULL);
  }
  SCENARIO("kill-group") {
    pid_t child = fork();
    if (child == 0) {
      setpgid(0, 0);
      sleep(1);
      kill(-getpid(), SIGTERM);
      _exit(0);
    }
    report_child(child);
  }
  SCENARIO("kill-pidfd") {
    pid_t child = fork_idle();
    sleep(1);
    int pidfd = syscall(SYS_pidfd_open, child, 0);
    syscall(SYS_pidfd_send_signal, pidfd, SIGKILL, NULL, 0);
    report_child(child);
  }
}

static void use_processes(const char *scenario) {
  SCENARIO("fork") {
    pid_t child = fork();
    if (child == 0) {
      sleep(1);
      _exit(7);
    }
    report_child(child);
  }
  SCENARIO("system") report("status", WEXITSTATUS(system("sleep 1; exit 7")));
  SCENARIO("exec-in-main") {
    start(idle);
    exec_sleep(NULL);
  }
  SCENARIO("exec-in-thread") {
    start(idle);
    pthread_join(start(exec_sleep), NULL);
  }
  SCENARIO("exec-with-timer") {
    start_posix_timer();
    execl(program, program, "nanosleep", NULL);
  }
  SCENARIO("socket") {
    socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
    if (fork() == 0) {
      write(ends[1], large, LARGE);
      send(ends[1], large, LARGE, 0);
      _exit(0);
    }
    close(ends[1]);
    long total = 0;
    for (long size; (size = read(ends[0], large, LARGE)) > 0;) total += size;
    report("bytes", total);
  }
  SCENARIO("exit") exit(3);
  SCENARIO("abort") {
    setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
    start(idle);
    abort();
  }
}

static void observe_machine(const char *scenario) {
  SCENARIO("pid") report("pid", getpid());
  SCENARIO("own-id") {
    struct rlimit limit;
    report("limit", prlimit(getpid(), RLIMIT_CORE, NULL, &limit));
    int priority = getpriority(PRIO_PROCESS, getpid());
    report("priority", setpriority(PRIO_PROCESS, getpid(), priority));
    report("has_policy", sched_getscheduler(getpid()) >= 0);
  }
  SCENARIO("random") {
    uint32_t value;
    read(open("/dev/urandom", O_RDONLY), &value, sizeof value);
    report("random", value);
  }
  SCENARIO("environment") {
    for (char **entry = environ; *entry; entry++) {
      fprintf(stderr, "%s\n", *entry);
    }
  }
  SCENARIO("tick") start(tick);
}

static void exceed_limits(const char *scenario) {
  SCENARIO("spin") for (;;) {}
  SCENARIO("poll-clock") for (;;) read_ms(CLOCK_MONOTONIC);
  SCENARIO("spin-with-calls") {
    for (;;) {
      for (volatile int i = 0; i < 10000000; i++) {}
      getpid();
    }
  }
  SCENARIO("fault-loop") {
    catch_signal(SIGSEGV, 0);
    *(volatile int *)NULL = 1;
  }
  SCENARIO("flock") {
    flock(open("lock", O_CREAT | O_RDWR, 0600), LOCK_EX);
    flock(open("lock", O_RDWR), LOCK_EX);
  }
  SCENARIO("linger") {
    if (fork() == 0) {
      setsid();
      idle(NULL);
    }
    sleep(1);
    FILE *marker = fopen(getenv("MARKER"), "w");
    fputs("started\n", marker);
    fclose(marker);
    for (;;) {}
  }
}

// Appends a byte to the node's file, and reports the size of the file.
static void count_starts(void) {
  char path[64];
  snprintf(path, sizeof path, "data/%s", node_id);
  mkdir(path, 0700);
  strcat(path, "/starts");
  int file = open(path, O_CREAT | O_WRONLY | O_APPEND, 0600);
  write(file, "x", 1);
  report("starts", lseek(file, 0, SEEK_END));
  fsync(file);
}

static void send_large_message(void) {
  memset(large, 'x', LARGE);
  printf("{\"src\":\"%s\",\"dest\":\"%s\",", node_id, node_id);
  printf("\"body\":{\"type\":\"large\",\"text\":\"%s\"}}\n", large);
}

// Returns the text that follows a key, such as `"src":`.
static char *after(char *line, const char *key) {
  return strstr(line, key) + strlen(key);
}

// Replies with the body of the request, in which the type has the suffix "_ok".
static void reply(char *line) {
  char source[32];
  sscanf(after(line, "\"src\":\""), "%31[^\"]", source);
  sscanf(after(line, "\"dest\":\""), "%31[^\"]", node_id);
  char *fields = after(line, "\"body\":{");
  char *type_end = strchr(after(fields, "\"type\":\""), '"');
  printf("{\"src\":\"%s\",\"dest\":\"%s\",", node_id, source);
  printf("\"body\":{\"in_reply_to\":%d,", atoi(after(fields, "\"msg_id\":")));
  printf("%.*s_ok%s", (int)(type_end - fields), fields, type_end);
}

int main(int argc, char **argv) {
  program = argv[0];
  const char *scenario = argc > 1 ? argv[1] : "";
  pipe(ends);
  started = read_ms(CLOCK_MONOTONIC);
  wait_for_time(scenario);
  use_signals(scenario);
  use_processes(scenario);
  observe_machine(scenario);
  exceed_limits(scenario);
  report_tenths();

  char *line = NULL;
  size_t capacity = 0;
  while (getline(&line, &capacity, stdin) > 0) {
    if (strstr(line, "\"type\":\"large\"")) {
      report("bytes", strspn(after(line, "\"text\":\""), "x"));
      continue;
    }
    reply(line);
    if (strstr(line, "\"type\":\"init\"")) {
      SCENARIO("disk") count_starts();
      SCENARIO("large") send_large_message();
    }
    fflush(stdout);
  }
}
