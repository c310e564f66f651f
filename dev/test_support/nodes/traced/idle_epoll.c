// A unique-ids node that reads stdin while another thread waits in epoll for an
// eventfd, as a Go program does. It aborts if the input wakes that thread.
#define _GNU_SOURCE
#include <assert.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/resource.h>

#define REQUESTS 200

static int wakeup;

static void *await_wakeup(void *unused) {
  int epoll = epoll_create1(0);
  struct epoll_event event = {.events = EPOLLIN};
  epoll_ctl(epoll, EPOLL_CTL_ADD, wakeup, &event);
  assert(epoll_wait(epoll, &event, 1, -1) == 1);
  // Each ptrace stop is a voluntary context switch.
  struct rusage usage;
  getrusage(RUSAGE_THREAD, &usage);
  assert(usage.ru_nvcsw < REQUESTS / 4);
  return unused;
}

int main(void) {
  pthread_t thread;
  wakeup = eventfd(0, 0);
  pthread_create(&thread, NULL, await_wakeup, NULL);
  setlinebuf(stdout);
  char line[1024], client[16];
  for (int count = 0, id; fgets(line, sizeof line, stdin); count++) {
    if (count == REQUESTS) {
      eventfd_write(wakeup, 1);
      pthread_join(thread, NULL);
    }
    sscanf(strstr(line, "\"src\""), "\"src\":\"%15[^\"]", client);
    sscanf(strstr(line, "\"msg_id\""), "\"msg_id\":%d", &id);
    printf("{\"src\":\"n0\",\"dest\":\"%s\",\"body\":{", client);
    if (count == 0) printf("\"type\":\"init_ok\",");
    else printf("\"type\":\"generate_ok\",\"id\":%d,", count);
    printf("\"in_reply_to\":%d}}\n", id);
  }
}
