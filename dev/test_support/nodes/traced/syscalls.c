// An echo node that first runs the scenario named by its first argument. Each
// scenario exercises some system calls and logs its observations to stderr.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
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
#include <sys/inotify.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/select.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/un.h>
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

static volatile pid_t sender;

static void note_sender(int signal, siginfo_t *info, void *context) {
  sender = info->si_pid;
}

// Forks a child that exits with status 7 after some seconds.
static pid_t fork_sleeper(int seconds) {
  pid_t child = fork();
  if (child > 0) return child;
  sleep(seconds);
  _exit(7);
}

static void compare_ids(const char *scenario) {
  SCENARIO("child-id") {
    pid_t child = fork(), own = getpid();
    if (child == 0) _exit(write(ends[1], &own, sizeof own));
    read(ends[0], &own, sizeof own);
    report("fork", child == own);
    usleep(1000);
    report("zombie", kill(own, 0));
    report("wait", waitpid(own, NULL, 0) == own);
    report("reaped", kill(own, 0));
    if ((child = vfork()) == 0) _exit(0);
    siginfo_t info;
    waitid(P_PID, child, &info, WEXITED);
    report("waitid", info.si_pid == child);
    report("group", getpgrp() == getpid() && getpgid(0) == getpid());
    char path[32];
    sprintf(path, "/proc/%d/stat", getpid());
    report("proc", access(path, R_OK));
  }
  SCENARIO("sender-id") {
    struct sigaction action = {.sa_sigaction = note_sender,
                               .sa_flags = SA_SIGINFO};
    sigaction(SIGCHLD, &action, NULL);
    pid_t child = fork_sleeper(1);
    pause();
    report("handler", sender == child);
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, SIGCHLD);
    sigprocmask(SIG_BLOCK, &set, NULL);
    child = fork_sleeper(0);
    siginfo_t info;
    sigwaitinfo(&set, &info);
    report("sigwait", info.si_pid == child);
    child = fork_sleeper(0);
    struct signalfd_siginfo record;
    read(signalfd(-1, &set, 0), &record, sizeof record);
    report("signalfd", record.ssi_pid == child);
  }
  SCENARIO("interrupted-wait") {
    pid_t child = fork_sleeper(3);
    catch_signal(SIGALRM, 0);
    alarm(1);
    report("interrupted", waitpid(child, NULL, 0) < 0 && errno == EINTR);
    catch_signal(SIGALRM, SA_RESTART);
    alarm(1);
    report_child(child);
  }
}

static void *map_shared(int file) {
  ftruncate(file, 4096);
  return mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
}

static void *create_later(void *unused) {
  sleep(1);
  creat("created", 0600);
  return idle(unused);
}

static void share_resources(const char *scenario) {
  SCENARIO("shared-futex") {
    int file = memfd_create("shared", 0);
    sem_t *shared = map_shared(file);
    sem_init(shared, 1, 0);
    if (fork() == 0) {
      sleep(1);
      sem_post(map_shared(file));
      idle(NULL);
    }
    report("result", sem_wait(shared));
  }
  SCENARIO("robust-mutex") {
    pthread_mutex_t *mutex = map_shared(memfd_create("shared", 0));
    pthread_mutexattr_t attributes;
    pthread_mutexattr_init(&attributes);
    pthread_mutexattr_setpshared(&attributes, PTHREAD_PROCESS_SHARED);
    pthread_mutexattr_setrobust(&attributes, PTHREAD_MUTEX_ROBUST);
    pthread_mutex_init(mutex, &attributes);
    if (fork() == 0) {
      pthread_mutex_lock(mutex);
      _exit(sleep(1));
    }
    usleep(1000);
    report("owner_died", pthread_mutex_lock(mutex) == EOWNERDEAD);
  }
  SCENARIO("socket-timeouts") {
    struct timeval second = {.tv_sec = 1};
    socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
    setsockopt(ends[0], SOL_SOCKET, SO_RCVTIMEO, &second, sizeof second);
    setsockopt(ends[0], SOL_SOCKET, SO_SNDTIMEO, &second, sizeof second);
    report("receive", recv(ends[0], large, 1, 0) < 0 && errno == EAGAIN);
    long size = send(ends[0], large, LARGE, 0);
    report("partial", size > 0 && size < LARGE);
    report("send", write(ends[0], large, LARGE) < 0 && errno == EAGAIN);
  }
  SCENARIO("inotify") {
    int watcher = inotify_init();
    inotify_add_watch(watcher, ".", IN_CREATE);
    start(create_later);
    report("ready", poll(&(struct pollfd){watcher, POLLIN, 0}, 1, 3000));
  }
  SCENARIO("many-polls") for (int i = 0; i < 5000; i++) poll(NULL, 0, 0);
  SCENARIO("cpu-clock") {
    long before = read_ms(CLOCK_PROCESS_CPUTIME_ID);
    sleep(1);
    report("used", (read_ms(CLOCK_PROCESS_CPUTIME_ID) - before) / 100);
  }
  // Creates files named $NAME in the folders that all programs share.
  SCENARIO("temporary-files") {
    const char *folders[] = {getenv("TMPDIR"), "/var/tmp", "/dev/shm"};
    char path[256], moved[300];
    for (int i = 0; i < 3; i++) {
      sprintf(path, "%s/%s", folders[i] ?: "/tmp", getenv("NAME"));
      report("created", open(path, O_CREAT | O_EXCL, 0600) >= 0);
    }
    sprintf(path, "/tmp/%s.d", getenv("NAME"));
    sprintf(moved, "%s.moved", path);
    report("moved", mkdir(path, 0700) == 0 && rename(path, moved) == 0);
    report("shell", system("cd /tmp && cp /bin/true $NAME.x && ./$NAME.x"));
    struct sockaddr_un address = {AF_UNIX};
    sprintf(address.sun_path, "/tmp/%s.socket", getenv("NAME"));
    int server = socket(AF_UNIX, SOCK_STREAM, 0);
    bind(server, (struct sockaddr *)&address, sizeof address);
    listen(server, 1);
    int client = socket(AF_UNIX, SOCK_STREAM, 0);
    report("connect", connect(client, (void *)&address, sizeof address));
  }
}

// Polls stdin without blocking, in the way that the scenario names.
static int has_input(const char *scenario) {
  struct pollfd input = {0, POLLIN, 0};
  SCENARIO("loop-select") {
    fd_set readable = {{1}};
    return select(1, &readable, NULL, NULL, &(struct timeval){0, 0});
  }
  SCENARIO("loop-epoll") {
    static int epoll;
    struct epoll_event event = {EPOLLIN};
    if (!epoll) epoll_ctl(epoll = epoll_create1(0), EPOLL_CTL_ADD, 0, &event);
    return epoll_wait(epoll, &event, 1, 0);
  }
  SCENARIO("loop-read") {
    fcntl(0, F_SETFL, O_NONBLOCK);
    clearerr(stdin);
    return ungetc(getchar(), stdin) != EOF;
  }
  SCENARIO("loop-ioctl") {
    int size;
    return ioctl(0, FIONREAD, &size) == 0 && size > 0;
  }
  SCENARIO("loop-pipe") {
    fcntl(ends[0], F_SETFL, O_NONBLOCK);
    read(ends[0], large, 1);
  }
  SCENARIO("loop-yield") sched_yield();
  SCENARIO("loop-sleep") usleep(0);
  return poll(&input, 1, 0);
}

// Polls for input, and reports how late a timer of 300 ms fires meanwhile.
static void poll_for_input(const char *scenario) {
  static long due;
  while (!has_input(scenario)) {
    long now = read_ms(CLOCK_REALTIME);
    if (now < due) continue;
    if (due > 0) report("late", now - due);
    due = now + 300;
  }
}

static int listen_on_loopback(void) {
  int server = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in address = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
  bind(server, (struct sockaddr *)&address, sizeof address);
  listen(server, 1);
  return server;
}

static void *accept_forever(void *unused) {
  accept(listen_on_loopback(), NULL, NULL);
  return unused;
}

// Stops answering, in the way that the scenario names.
static void fall_silent(const char *scenario) {
  SCENARIO("silent-accept") accept_forever(NULL);
  SCENARIO("silent-epoll") {
    int epoll = epoll_create1(0);
    struct epoll_event event = {EPOLLIN};
    epoll_ctl(epoll, EPOLL_CTL_ADD, listen_on_loopback(), &event);
    epoll_wait(epoll, &event, 1, -1);
  }
  SCENARIO("silent-fifo") {
    mkfifo("fifo", 0600);
    read(open("fifo", O_RDWR), large, 1);
  }
  SCENARIO("silent-polling") for (;;) poll(NULL, 0, 0);
  SCENARIO("silent-stdin") for (;;) read(0, large, LARGE);
  SCENARIO("silent-pipe") poll(&(struct pollfd){ends[0], POLLIN, 0}, 1, -1);
  SCENARIO("silent-socketpair") {
    socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
    read_forever(NULL);
  }
  SCENARIO("silent-deadlock") {
    sem_init(&semaphore, 0, 0);
    sem_wait(&semaphore);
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
  SCENARIO("dotnet") {
    int runtime = open("libcoreclr.so", O_CREAT | O_RDWR, 0600);
    mmap(NULL, 1, PROT_READ, MAP_PRIVATE, runtime, 0);
    cpu_set_t cores;
    sched_getaffinity(0, sizeof cores, &cores);
    struct timespec first, second;
    clock_gettime(CLOCK_MONOTONIC, &first);
    clock_gettime(CLOCK_MONOTONIC, &second);
    report("ns", second.tv_nsec - first.tv_nsec);
  }
}

static ssize_t splice_byte(void) {
  return vmsplice(ends[1], &(struct iovec){"x", 1}, 1, 0);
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
  SCENARIO("needs-splice") if (splice_byte() < 0) exit(1);
  SCENARIO("splice-or-hang") if (splice_byte() < 0) pause();
  SCENARIO("probe-then-crash") splice_byte();
  SCENARIO("fallback-then-crash") {
    if (splice_byte() < 0) write(ends[1], "x", 1);
    exit(1);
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
  int folder = open(path, O_RDONLY);
  strcat(path, "/starts");
  int file = open(path, O_CREAT | O_WRONLY | O_APPEND, 0600);
  write(file, "x", 1);
  report("starts", lseek(file, 0, SEEK_END));
  fsync(file);
  fsync(folder);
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
  compare_ids(scenario);
  share_resources(scenario);
  observe_machine(scenario);
  exceed_limits(scenario);
  report_tenths();

  char *line = NULL;
  size_t capacity = 0;
  int polls = strncmp(scenario, "loop-", 5) == 0;
  if (polls) setvbuf(stdin, NULL, _IONBF, 0);
  if (getenv("LISTEN")) start(accept_forever);
  for (int count = 0;; count++) {
    if (polls) poll_for_input(scenario);
    if (getline(&line, &capacity, stdin) <= 0) break;
    if (count == atoi(getenv("ANSWERS") ?: "2")) fall_silent(scenario);
    SCENARIO("probe-then-crash") if (count == 1) exit(1);
    SCENARIO("skip-one") if (count == 2) continue;
    SCENARIO("loop-wrong-id") if (count > 0) *after(line, "\"msg_id\":") = '0';
    SCENARIO("wrong-then-accept") {
      if (count == 1) *after(line, "\"echo\":\"") = '?';
      if (count == 2) accept_forever(NULL);
    }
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
