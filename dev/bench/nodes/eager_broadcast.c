// A broadcast node that resends each value to every peer until it
// is acknowledged. It parses only the JSON that the workbench and its peers
// write.
#include <assert.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { NODES = 32, VALUES = 4096, PATIENCE = 1000 /* ms */ };

static int self, node_count;
static bool known[VALUES];
// The time at which each unacknowledged value was sent to each node, or 0 if
// that node owes no acknowledgment for the value.
static long long unsent[NODES][VALUES];

static long long now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1000LL + time.tv_nsec / 1000000;
}

static const char *after(const char *line, const char *text) {
  const char *at = strstr(line, text);
  assert(at);
  return at + strlen(text);
}

static int value_in(const char *line) {
  int value = atoi(after(line, "\"message\":"));
  assert(value >= 0 && value < VALUES);
  return value;
}

static void tell(int peer, const char *type, int value) {
  printf("{\"src\":\"n%d\",\"dest\":\"n%d\","
         "\"body\":{\"type\":\"%s\",\"message\":%d}}\n",
         self, peer, type, value);
}

static void serve(const char *line, const char *type, int client) {
  if (!strcmp(type, "init")) {
    self = atoi(after(line, "\"node_id\":\"n"));
    for (const char *at = after(line, "\"node_ids\":["); *at != ']'; at++)
      node_count += *at == 'n';
    assert(node_count <= NODES);
  } else if (!strcmp(type, "broadcast")) {
    int value = value_in(line);
    known[value] = true;
    for (int peer = 0; peer < node_count; peer++) {
      if (peer == self) continue;
      unsent[peer][value] = now();
      tell(peer, "value", value);
    }
  }
  printf("{\"src\":\"n%d\",\"dest\":\"c%d\","
         "\"body\":{\"type\":\"%s_ok\",\"in_reply_to\":%d",
         self, client, type, atoi(after(line, "\"msg_id\":")));
  if (!strcmp(type, "read")) {
    printf(",\"messages\":[");
    for (int value = 0, count = 0; value < VALUES; value++)
      if (known[value]) printf(count++ ? ",%d" : "%d", value);
    printf("]");
  }
  printf("}}\n");
}

static void handle(const char *line) {
  char type[16];
  sscanf(after(line, "\"type\":\""), "%15[^\"]", type);
  int sender = atoi(after(line, "\"src\":\"") + 1);
  if (!strcmp(type, "value")) {
    known[value_in(line)] = true;
    tell(sender, "value_ok", value_in(line));
  } else if (!strcmp(type, "value_ok")) {
    unsent[sender][value_in(line)] = 0;
  } else {
    serve(line, type, sender);
  }
}

static void repeat(long long before) {
  for (int peer = 0; peer < node_count; peer++)
    for (int value = 0; value < VALUES; value++)
      if (unsent[peer][value] && unsent[peer][value] < before)
        tell(peer, "value", value);
}

// Handles all complete lines. Returns false at the end of stdin.
static bool read_lines(void) {
  static char input[1 << 16];
  static size_t size;
  ssize_t more = read(0, input + size, sizeof input - size);
  if (more <= 0) return false;
  char *line = input, *end = input + size + more;
  for (char *stop; (stop = memchr(line, '\n', end - line)); line = stop + 1) {
    *stop = 0;
    handle(line);
  }
  size = end - line;
  memmove(input, line, size);
  return true;
}

int main(void) {
  struct pollfd input = {.fd = 0, .events = POLLIN};
  for (long long tick = now() + PATIENCE;; fflush(stdout)) {
    long long time = now();
    if (time >= tick) {
      repeat(time - PATIENCE);
      tick = time + PATIENCE;
    } else if (poll(&input, 1, tick - time) > 0 && !read_lines()) {
      return 0;
    }
  }
}
