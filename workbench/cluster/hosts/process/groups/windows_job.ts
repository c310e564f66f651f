/**
 * A job object of Windows, through the foreign function interface.
 *
 * @module
 */
import { RunError } from "@glomers/common";

// cspell:ignore ntdll

/** The classes of a job's information. */
const PROCESS_ID_LIST = 3;
const EXTENDED_LIMITS = 9;
/** The size of the extended limits, and the place of their flags, in 32-bit words. */
const LIMITS_LENGTH = 36;
const FLAGS_INDEX = 4;
const KILL_ON_JOB_CLOSE = 0x2000;
/** PROCESS_TERMINATE, PROCESS_SET_QUOTA and PROCESS_SUSPEND_RESUME. */
const ACCESS = 0x1 | 0x100 | 0x800;
/** The exit code that a shell reports after SIGKILL. */
const KILLED = 137;
/** The most processes of one node that can be paused. */
const MAX_MEMBERS = 1024;

const KERNEL = {
  CreateJobObjectW: { parameters: ["pointer", "pointer"], result: "pointer" },
  OpenProcess: { parameters: ["u32", "i32", "u32"], result: "pointer" },
  SetInformationJobObject: {
    parameters: ["pointer", "i32", "buffer", "u32"],
    result: "i32",
  },
  QueryInformationJobObject: {
    parameters: ["pointer", "i32", "buffer", "u32", "pointer"],
    result: "i32",
  },
  AssignProcessToJobObject: {
    parameters: ["pointer", "pointer"],
    result: "i32",
  },
  TerminateJobObject: { parameters: ["pointer", "u32"], result: "i32" },
  GetExitCodeProcess: { parameters: ["pointer", "buffer"], result: "i32" },
  CloseHandle: { parameters: ["pointer"], result: "i32" },
} as const;
const NT = {
  NtSuspendProcess: { parameters: ["pointer"], result: "i32" },
  NtResumeProcess: { parameters: ["pointer"], result: "i32" },
} as const;

/** The exit code of a process that is still running, and the right to read it. */
const STILL_ACTIVE = 259;
const QUERY_ACCESS = 0x1000;

type Api = Deno.StaticForeignLibraryInterface<typeof KERNEL & typeof NT>;
let loaded: Api | undefined;

const api = (): Api =>
  loaded ??= {
    ...Deno.dlopen("kernel32.dll", KERNEL).symbols,
    ...Deno.dlopen("ntdll.dll", NT).symbols,
  };

/** @throws {RunError} unless a function has reported success */
function check(result: unknown, action: string): void {
  if (!result) throw new RunError(`Windows refused to ${action}.`);
}

/** Calls a function with the handle of a process, unless the process is gone. */
function withProcess(
  pid: number,
  use: (handle: Deno.PointerValue) => void,
): void {
  const handle = api().OpenProcess(ACCESS | QUERY_ACCESS, 0, pid);
  if (handle === null) return;
  try {
    use(handle);
  } finally {
    api().CloseHandle(handle);
  }
}

function hasExited(process: Deno.PointerValue): boolean {
  const code = new Uint32Array(1);
  return api().GetExitCodeProcess(process, code) !== 0 &&
    code[0] !== STILL_ACTIVE;
}

/** A process, and all the processes that it starts from now on. */
export class Job {
  readonly #handle = api().CreateJobObjectW(null, null);
  #isPaused = false;

  constructor(leader: number) {
    const job = this.#handle;
    const limits = new Uint32Array(LIMITS_LENGTH);
    limits[FLAGS_INDEX] = KILL_ON_JOB_CLOSE;
    check(
      job &&
        api().SetInformationJobObject(
          job,
          EXTENDED_LIMITS,
          limits,
          limits.byteLength,
        ),
      "create a job object",
    );
    withProcess(leader, (process) =>
      check(
        api().AssignProcessToJobObject(job, process) || hasExited(process),
        "add a process to a job object",
      ));
  }

  setPaused(isPaused: boolean): void {
    // Windows counts suspensions, but signals are idempotent.
    if (this.#isPaused === isPaused) return;
    this.#isPaused = isPaused;
    // Two counts of 32 bits precede the process IDs, which have 64.
    const list = new Uint32Array(2 + 2 * MAX_MEMBERS);
    check(
      api().QueryInformationJobObject(
        this.#handle,
        PROCESS_ID_LIST,
        list,
        list.byteLength,
        null,
      ),
      "list the processes of a node",
    );
    const change = isPaused ? api().NtSuspendProcess : api().NtResumeProcess;
    for (let i = 0; i < list[1]; i++) withProcess(list[2 + 2 * i], change);
  }

  kill(): void {
    check(api().TerminateJobObject(this.#handle, KILLED), "end a process");
  }

  /** Releases the job, which kills its remaining processes. */
  close(): void {
    api().CloseHandle(this.#handle);
  }
}
