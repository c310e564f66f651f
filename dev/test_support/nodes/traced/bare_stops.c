// Makes the given number of ptrace stops, as a baseline for the tracer. At each
// stop, the parent supplies the result of its child's system call.
#define _GNU_SOURCE
#include <sched.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/ptrace.h>
#include <sys/user.h>
#include <sys/wait.h>
#include <unistd.h>

int main(int argc, char **argv) {
  if (argc != 2) return 2;
  // The tracer also shares one core with its programs.
  cpu_set_t cores;
  CPU_ZERO(&cores);
  CPU_SET(sched_getcpu(), &cores);
  sched_setaffinity(0, sizeof cores, &cores);

  pid_t child = fork();
  if (child < 0) return 1;
  if (child == 0) {
    if (ptrace(PTRACE_TRACEME, 0, 0, 0) < 0) return 1;
    raise(SIGSTOP);
    for (;;) getppid();
  }
  for (int left = atoi(argv[1]); left > 0; left--) {
    int status;
    struct user_regs_struct registers;
    if (waitpid(child, &status, 0) < 0 || !WIFSTOPPED(status)) return 1;
    ptrace(PTRACE_GETREGS, child, 0, &registers);
    registers.rax = 0;
    ptrace(PTRACE_SETREGS, child, 0, &registers);
    ptrace(PTRACE_SYSEMU, child, 0, 0);
  }
  kill(child, SIGKILL);
  while (waitpid(child, NULL, 0) > 0) continue;
  return 0;
}
