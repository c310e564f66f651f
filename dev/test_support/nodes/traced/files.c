// Executes the file operations that it reads from stdin, and aborts if one of
// them fails. Operations apply to the file that was opened last. Other words,
// such as the JSON around the operations, are ignored.
#define _GNU_SOURCE
#include <assert.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

static int fd;
static char *map;

static char *word(void) {
  char *text;
  if (scanf("%ms", &text) != 1) exit(0);
  return text;
}

static int number(void) { return atoi(word()); }

// Reads a word, in which `3x` stands for `xxx`.
static struct iovec data(void) {
  char *text;
  size_t count = strtol(word(), &text, 10);
  if (count == 0) return (struct iovec){text, strlen(text)};
  return (struct iovec){memset(malloc(count), *text, count), count};
}

static void ok(long result) { assert(result >= 0); }

static void open_with(int flags) {
  ok(fd = open(word(), O_RDWR | O_CREAT | flags, 0640));
}

static void sync_path(const char *path) {
  int other = open(path, O_RDONLY);
  ok(other);
  ok(fsync(other));
  close(other);
}

static void *sync_file(void *unused) {
  ok(fsync(fd));
  return unused;
}

static void *write_later(void *end) {
  usleep(5000);
  ok(write(*(int *)end, "z", 1));
  return 0;
}

#define ON(name) else if (strcmp(operation, name) == 0)

static void execute(const char *operation) {
  if (strcmp(operation, "open") == 0) open_with(0);
  ON("open-append") open_with(O_APPEND);
  ON("open-trunc") open_with(O_TRUNC);
  ON("open-sync") open_with(O_SYNC);
  ON("open-dsync") open_with(O_DSYNC);
  ON("close") ok(close(fd));
  ON("cd") ok(chdir(word()));
  ON("mkdir") ok(mkdir(word(), 0750));
  ON("mkfifo") ok(mkfifo(word(), 0600));
  ON("unlink") ok(unlink(word()));
  ON("fsync") ok(fsync(fd));
  ON("fdatasync") ok(fdatasync(fd));
  ON("fsync-path") sync_path(word());
  ON("sync") sync();
  ON("syncfs") ok(syncfs(fd));
  ON("sync_file_range") ok(sync_file_range(fd, 0, 0, 7));
  ON("ftruncate") ok(ftruncate(fd, number()));
  ON("fallocate") ok(fallocate(fd, 0, 0, number()));
  ON("punch") {
    ok(fallocate(fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0, number()));
  }
  ON("truncate") {
    char *path = word();
    ok(truncate(path, number()));
  }
  ON("write") {
    struct iovec bytes = data();
    ok(write(fd, bytes.iov_base, bytes.iov_len));
  }
  ON("writev") {
    struct iovec parts[2];
    for (int i = 0; i < 2; i++) parts[i] = data();
    ok(writev(fd, parts, 2));
  }
  ON("pwrite") {
    struct iovec bytes = data();
    ok(pwrite(fd, bytes.iov_base, bytes.iov_len, number()));
  }
  ON("pwrite-dsync") {
    struct iovec bytes = data();
    ok(pwritev2(fd, &bytes, 1, number(), RWF_DSYNC));
  }
  ON("copy") ok(copy_file_range(open(word(), O_RDONLY), 0, fd, 0, 99, 0));
  ON("sendfile") ok(sendfile(fd, open(word(), O_RDONLY), 0, 99));
  ON("sendfile-to-stderr") ok(sendfile(2, open(word(), O_RDONLY), 0, 99));
  ON("splice") {
    static int ends[2];
    pthread_t thread;
    ok(pipe(ends));
    pthread_create(&thread, 0, write_later, &ends[1]);
    ok(splice(ends[0], 0, fd, 0, 99, 0));
  }
  ON("mprotect") {
    map = mmap(0, 8192, PROT_READ, MAP_SHARED, fd, 0);
    ok(mprotect(map, 8192, PROT_READ | PROT_WRITE));
  }
  ON("mmap") map = mmap(0, 8192, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  ON("munmap") ok(munmap(map, 8192));
  ON("store") {
    struct iovec bytes = data();
    memcpy(map + number(), bytes.iov_base, bytes.iov_len);
  }
  ON("msync") ok(msync(map + number(), 1, MS_SYNC));
  ON("msync-async") ok(msync(map, 1, MS_ASYNC));
  ON("rename") {
    char *from = word();
    ok(rename(from, word()));
  }
  ON("exchange") {
    char *from = word();
    ok(renameat2(AT_FDCWD, from, AT_FDCWD, word(), RENAME_EXCHANGE));
  }
  ON("link") {
    char *from = word();
    ok(link(from, word()));
  }
  ON("symlink") {
    char *from = word();
    ok(symlink(from, word()));
  }
  ON("fsync-in-thread") {
    pthread_t thread;
    pthread_create(&thread, 0, sync_file, 0);
    usleep(20000);
  }
}

int main(void) {
  for (;;) execute(word());
}
