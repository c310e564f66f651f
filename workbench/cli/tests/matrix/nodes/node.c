// An echo node whose first argument selects a behavior of ../behaviors.ts.
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static const char RECORD[] = "one record";
static const char *behavior;
static char line[4096];

static int does(const char *name) { return strcmp(behavior, name) == 0; }

// Returns a string or a number of the current message, without quotes.
static char *field(const char *key) {
  const char *value = strstr(line, key) + strlen(key);
  value += strspn(value, " \"");
  return strndup(value, strcspn(value, "\",}"));
}

static void reply(const char *fields) {
  printf("{\"src\":\"%s\",\"dest\":\"%s\",\"body\":{\"in_reply_to\":%s,%s}}\n",
         field("\"dest\":"), field("\"src\":"), field("\"msg_id\":"), fields);
  if (!does("never-flush")) fflush(stdout);
}

// C has no exceptions, so this prints what a library prints for one.
static void log_exception(void) {
  fputs("uncaught: Error: planted\n    at handle (file:///node.js:1:1)\n", stderr);
}

static void fail_request(void) {
  log_exception();
  reply("\"type\":\"error\",\"code\":13,\"text\":\"planted\"");
}

static void stop(void) {
  fputs("planted\n", stderr);
  exit(1);
}

static void write_record(const char *path, int mode) {
  int file = open(path, O_WRONLY | O_CREAT | mode, 0644);
  if (write(file, RECORD, strlen(RECORD)) < 0 || fsync(file) < 0) stop();
  close(file);
}

static void sync_folder(const char *path) {
  int folder = open(path, O_RDONLY);
  fsync(folder);
  close(folder);
}

static void open_state(void) {
  int file = open("data/n0/state", O_RDONLY);
  if (file >= 0) {
    char stored[64] = "";
    int is_intact = read(file, stored, 63) > 0 && strcmp(stored, RECORD) == 0;
    if (!is_intact || does("stop-on-intact-disk")) stop();
    return;
  }
  mkdir("data", 0755);
  mkdir("data/n0", 0755);
  write_record("data/n0/new", O_TRUNC);
  rename("data/n0/new", "data/n0/state");
  sync_folder("data/n0");
  sync_folder("data");
}

static void handle_init(void) {
  if (strstr(behavior, "-disk")) open_state();
  if (does("throw-on-init")) fail_request();
  else reply("\"type\":\"init_ok\"");
}

static void handle_echo(void) {
  static int requests;
  if (does("exit")) exit(0);
  if (does("hang")) sleep(3600);
  if (does("print-garbage")) puts("planted");
  if (does("throw-in-background")) log_exception();
  if (does("stop-on-full-disk")) write_record("data/n0/log", O_APPEND);
  if (does("break-invariant")) {
    fprintf(stderr, "reveal state: decided {\"planted\": %d}\n", ++requests);
  }
  char fields[sizeof line];
  sprintf(fields, "\"type\":\"echo_ok\",\"echo\":\"%s\"", field("\"echo\":"));
  if (does("throw-on-request")) fail_request();
  else reply(fields);
}

int main(int count, char **arguments) {
  static char buffer[4096];
  setvbuf(stdout, buffer, _IOFBF, sizeof buffer);
  behavior = arguments[1];
  if (does("throw-on-load")) {
    log_exception();
    return 1;
  }
  while (fgets(line, sizeof line, stdin)) {
    if (strcmp(field("\"type\":"), "init") == 0) handle_init();
    else handle_echo();
  }
  _exit(0); // Returning would flush stdout.
}
