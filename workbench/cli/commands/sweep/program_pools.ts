/**
 * Runs the seeds of several programs. Each has its own workers, so that it has
 * the same permissions and imports as under `simulate`.
 *
 * @module
 */
import { type SeedJob, type SeedRunner, type Verdict } from "@glomers/search";
import { UnusableProgram } from "@glomers/search/pool";

/** The number of pools above which an idle one is closed, to save memory. */
const MAX_POOLS = 4;

type Pool = SeedRunner & AsyncDisposable;

export class ProgramPools implements AsyncDisposable {
  /** The programs that could be loaded in at least one run. */
  readonly usable: Set<string> = new Set();
  readonly #pools = new Map<string, { readonly pool: Pool; jobs: number }>();

  /** @param size the number of jobs that the caller may run at once */
  constructor(
    readonly size: number,
    private readonly open: (program: string) => Pool,
  ) {}

  async run(job: SeedJob): Promise<Verdict> {
    const { program } = job.run;
    const entry = this.#pools.getOrInsertComputed(program, () => ({
      pool: this.open(program),
      jobs: 0,
    }));
    entry.jobs++;
    try {
      await this.#closeIdlePools();
      const verdict = await entry.pool.run(job);
      this.usable.add(program);
      return verdict;
    } catch (error) {
      if (!(error instanceof UnusableProgram)) this.usable.add(program);
      throw error;
    } finally {
      entry.jobs--;
    }
  }

  async #closeIdlePools(): Promise<void> {
    for (const [program, { pool, jobs }] of this.#pools) {
      if (jobs > 0 || this.#pools.size <= MAX_POOLS) continue;
      this.#pools.delete(program);
      await pool[Symbol.asyncDispose]();
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { pool } of this.#pools.values()) {
      await pool[Symbol.asyncDispose]();
    }
  }
}
