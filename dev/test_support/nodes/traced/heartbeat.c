// A unique-ids node that does almost nothing. After each 10 ms without input, it
// sends itself a heartbeat, which takes four system calls in all.
//
// Usage: heartbeat poll|select COUNT. With a COUNT of 2, it also waits for input
// on stdout, which never comes, so that the kernel has to answer the wait.
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/select.h>
#include <unistd.h>

static char self[16];

static int has_input(const char *call, int count) {
  int result, is_ready;
  if (strcmp(call, "poll") == 0) {
    static struct pollfd files[] = {{0, POLLIN, 0}, {1, POLLIN, 0}};
    result = poll(files, count, 10);
    is_ready = files[0].revents == POLLIN;
  } else {
    fd_set files;
    FD_ZERO(&files);
    for (int fd = 0; fd < count; fd++) FD_SET(fd, &files);
    result = select(count, &files, NULL, NULL, &(struct timeval){0, 10000});
    is_ready = FD_ISSET(0, &files);
  }
  if (result != is_ready) abort();
  return is_ready;
}

// Copies the word or number that follows a field's name, if the line has it.
static void read_field(const char *line, const char *name, char *value) {
  const char *at = strstr(line, name);
  if (at != NULL) sscanf(at + strlen(name), "%*[\":]%15[^\",}]", value);
}

static void handle(const char *line) {
  static int ids;
  char client[16], type[16], request[16] = "";
  read_field(line, "\"msg_id", request);
  if (*request == 0) return;
  read_field(line, "\"src", client);
  read_field(line, "\"dest", self);
  read_field(line, "\"type", type);
  printf("{\"src\":\"%s\",\"dest\":\"%s\",\"body\":{", self, client);
  if (strcmp(type, "generate") == 0) printf("\"id\":\"%s-%d\",", self, ids++);
  printf("\"type\":\"%s_ok\",\"in_reply_to\":%s}}\n", type, request);
}

int main(int argc, char **argv) {
  // The buffer is larger than the pipe, so a read never splits a line.
  static char input[1 << 17];
  if (argc != 3) return 2;
  setlinebuf(stdout);
  for (;;) {
    if (has_input(argv[1], atoi(argv[2]))) {
      ssize_t size = read(0, input, sizeof input - 1);
      if (size <= 0) return 0;
      input[size] = 0;
      for (char *line = strtok(input, "\n"); line; line = strtok(NULL, "\n")) {
        handle(line);
      }
    } else if (*self != 0) {
      printf("{\"src\":\"%s\",\"dest\":\"%s\",\"body\":{\"type\":\"beat\"}}\n",
             self, self);
    }
  }
}
