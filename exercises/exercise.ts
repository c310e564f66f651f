/**
 * Defines the structure of the exercises. The lab and the command line both
 * present these definitions, so a stage has the same task, hints and pass
 * criterion in both.
 *
 * All text is plain, except that backticks mark code. Tasks and hints apply to
 * every programming language.
 *
 * @module
 */

/** A challenge that the learner solves with one program, in stages. */
export interface Exercise {
  /** The base name of the learner's program, such as `unique_ids`. */
  readonly id: string;
  /** The number of the challenge, such as `3`. */
  readonly challenge: string;
  readonly title: string;
  /** The unsolved TypeScript program, relative to the project root. */
  readonly starter: string;
  /** The reference solution, relative to the project root. */
  readonly solution: string;
  /** The ID of the lesson that develops the solution. */
  readonly lesson: string;
  readonly stages: readonly Stage[];
}

/** A task and the criterion for passing it. */
export interface Stage {
  /** The stage's name on fly.io, such as `3c`. */
  readonly id: string;
  readonly title: string;
  /** The task, one string per paragraph. */
  readonly task: readonly string[];
  /** The requests that clients send to the node. */
  readonly requests: readonly Request[];
  /** The requests that the node can send to Maelstrom's services, if needed. */
  readonly services?: readonly Request[];
  /** Whether the task requires messages between nodes. */
  readonly needsMessaging?: boolean;
  /** A question, then the key idea, then an approach. */
  readonly hints: readonly [string, string, string];
  /**
   * The conditions that an answer must tolerate, and the checks that it must
   * pass, as flags of `simulate`. The rate, the time limit and the latency are
   * upper bounds.
   */
  readonly claims: string;
  /**
   * The flags of the first run. By default, it has a light load and no faults,
   * and every request must succeed.
   */
  readonly calm?: string;
  /** The rules of the task that fly.io's test does not check, as a clause. */
  readonly stricter?: string;
  /** The number of runs in the search. An executable may get fewer. */
  readonly seeds: number;
  /** The runs that measure performance after all seeds have passed. */
  readonly benchmark: Benchmark;
}

/** A type of request and the expected reply. */
export interface Request {
  readonly type: string;
  /** The names of the request's fields. */
  readonly fields: readonly string[];
  /** A description of the request's effect and of the expected reply. */
  readonly description: string;
}

/** The runs that measure a program's performance. */
interface Benchmark {
  /** The flags of `simulate`, except the program and the seed. */
  readonly flags: string;
  /**
   * The number of runs, except for an executable, which gets one. More follow near
   * a limit. The median of each figure counts.
   */
  readonly seeds: number;
  /** Exclusive upper bounds for the figures. */
  readonly limits?: Partial<Figures>;
  /** The reference solution's figures, which a test keeps up to date. */
  readonly reference: Figures;
}

/** The performance of a program. Times are in ms. */
export interface Figures {
  /** The number of messages between servers per operation. */
  readonly msgsPerOp: number;
  /**
   * The median stable latency if the workload measures it, or else the median
   * latency of successful operations.
   */
  readonly median: number;
  /** The maximum of the same latency. */
  readonly max: number;
}
