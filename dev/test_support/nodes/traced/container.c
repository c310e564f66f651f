// Runs a command under a seccomp filter that imitates a container.
//
// Usage: container docker|no-ptrace COMMAND...
//
// "docker" refuses the calls that Docker's default profile refuses, now or in
// older versions, and that a tracer might use. "no-ptrace" also refuses ptrace.
#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#define LOAD(field) \
  BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field))
#define RETURN(action) BPF_STMT(BPF_RET | BPF_K, action)
#define ON(call, action) \
  BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, call, 0, 1), RETURN(action)
#define REFUSE (SECCOMP_RET_ERRNO | EPERM)
#define QUERY_PERSONALITY 0xffffffff

int main(int argc, char **argv) {
  if (argc < 3) return 1;
  int allows_ptrace = strcmp(argv[1], "docker") == 0;
  struct sock_filter filter[] = {
      LOAD(nr),
      ON(SYS_ptrace, allows_ptrace ? SECCOMP_RET_ALLOW : REFUSE),
      ON(SYS_pidfd_getfd, REFUSE),
      ON(SYS_kcmp, REFUSE),
      ON(SYS_process_vm_readv, REFUSE),
      ON(SYS_process_vm_writev, REFUSE),
      ON(SYS_io_uring_setup, REFUSE),
      ON(SYS_clone3, SECCOMP_RET_ERRNO | ENOSYS),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_personality, 1, 0),
      RETURN(SECCOMP_RET_ALLOW),
      LOAD(args[0]),
      ON(QUERY_PERSONALITY, SECCOMP_RET_ALLOW),
      BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, ADDR_NO_RANDOMIZE, 0, 1),
      RETURN(REFUSE),
      RETURN(SECCOMP_RET_ALLOW),
  };
  struct sock_fprog program = {sizeof filter / sizeof *filter, filter};
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
      prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) == 0) {
    execvp(argv[2], argv + 2);
  }
  perror("container");
  return 1;
}
