/**
 * Raft's properties (Ongaro and Ousterhout, 2014, Figure 3), looked at after every
 * event, and what they rest on: votes, and what servers tell of their logs, are on
 * their disks.
 *
 * @module
 */
import { type Raft } from "../../../lib/maelstrom.ts";
import { type History } from "../../../checkers/history.ts";
import { lostWrite } from "./acknowledged.ts";
import { type Invariant } from "./invariant.ts";

/** What {@linkcode Raft} reveals, whatever its commands are. */
export type RaftState = Pick<
  Raft<unknown, unknown>,
  "applied" | "commit" | "followers" | "isLeader" | "lives" | "log" | "members"
>;

/** A server in one of its lives, as it was when it was last looked at. */
interface Server {
  readonly raft: RaftState;
  /** Entries up to here are in a snapshot, and so committed. */
  from: number;
  /** The terms of those behind. */
  terms: number[];
  newest: unknown;
  committed: number;
  members: readonly string[];
  /** The last entry that changes them, if one was seen. */
  changed: number;
  /** The term in which it leads; 0: it does not. */
  leads: number;
  /** What its disk has. */
  safe: RaftState["log"]["safe"];
}

/**
 * Where two logs have an entry of one index and term, they are the same up to
 * there. That is looked at once an entry, together with the term of the one before;
 * all else compares terms.
 */
export class RaftInvariant implements Invariant<RaftState> {
  readonly #servers = new Map<string, Server>();
  /** The life before, if more was on its disk: rot may have taken that. */
  readonly #before = new Map<string, Server>();
  /** The last index that each server reported as synced when it was killed. */
  readonly #syncedAtKill = new Map<string, number>();
  /** By term and index: the term of the entry before, and the entry. */
  readonly #entries = new Map<string, string>();
  /** The terms of committed entries, by their index. */
  readonly #committed: number[] = [0];
  readonly #leaders = new Map<number, string>();
  /** Who has a vote on the disk for whom, by the term. */
  readonly #votes = new Map<number, Map<string, string>>();
  /** A disk was lost whole, or there was none: nothing holds any more. */
  #isForgotten = false;

  /** How many entries were committed. */
  get committed(): number {
    return this.#committed.length - 1;
  }

  revealed(id: string, raft: RaftState): void {
    const before = this.#before.get(id);
    if (before && before.safe.term > 0 && raft.lives === 1) {
      this.#isForgotten = true;
    }
    const { log: { safe }, members } = raft;
    this.#servers.set(id, {
      raft,
      from: 0,
      terms: [],
      newest: undefined,
      committed: 0,
      members,
      changed: 0,
      leads: 0,
      safe,
    });
  }

  killed(id: string): void {
    const server = this.#servers.get(id);
    if (server === undefined) return;
    this.#syncedAtKill.set(id, server.raft.log.safe.last);
    const before = this.#before.get(id);
    if (!before || server.safe.last >= before.safe.last) {
      this.#before.set(id, server);
    }
    this.#servers.delete(id);
  }

  check(id: string): string | undefined {
    const server = this.#servers.get(id);
    if (server === undefined || this.#isForgotten) return undefined;
    const broken = this.#checkRestart(id, server) ??
      this.#checkBallot(id, server) ??
      this.#checkLog(id, server) ??
      this.#checkCommitted(id, server) ?? this.#checkLeader(id, server);
    server.members = server.raft.members;
    return broken;
  }

  end(history: History): string | undefined {
    if (this.#isForgotten) return undefined;
    const entries = this.#committed.map((term, index) =>
      this.#entries.get(`${term}/${index}`)
    );
    return lostWrite(history, entries.slice(1));
  }

  /**
   * Checks that a restarted server has the entries that it reported as synced,
   * unless it has detected damage. The other checks trust these reports.
   */
  #checkRestart(id: string, { raft: { log } }: Server): string | undefined {
    const synced = this.#syncedAtKill.get(id);
    this.#syncedAtKill.delete(id);
    // Earlier releases of the library do not report whether there was damage.
    if (synced === undefined || log.wasDamaged !== false) return undefined;
    if (log.last[0] >= synced) return undefined;
    return `${id} restarted without entry ${synced}, which it had reported as synced`;
  }

  /** One vote a term, which a restart does not take back. */
  #checkBallot(id: string, server: Server): string | undefined {
    const { safe } = server.raft.log;
    const { term, vote } = safe;
    const earlier = Math.max(
      server.safe.term,
      this.#before.get(id)?.safe.term ?? 0,
    );
    server.safe = safe;
    if (term < earlier) return `${id} has forgotten term ${earlier}`;
    if (vote === undefined) return undefined;
    const votes = this.#votes.getOrInsertComputed(term, () => new Map());
    const first = votes.getOrInsert(id, vote);
    if (first === vote) return undefined;
    return `${id} votes for ${first} and ${vote} in term ${term}`;
  }

  #termAt({ from, terms }: Server, index: number): number | undefined {
    return index <= from ? this.#committed[index] : terms[index - from - 1];
  }

  /** Log Matching, and that nothing is taken back which has to stay. */
  #checkLog(id: string, server: Server): string | undefined {
    const { raft: { log, isLeader }, from, terms } = server;
    const [last] = log.last;
    const newest = log.at(last);
    if (newest === server.newest && last === from + terms.length) {
      return undefined;
    }
    server.newest = newest;
    const [after, afterTerm] = log.after;
    if (after > from && this.#termAt(server, after) !== afterTerm) {
      // It begins with another's snapshot, or has committed all of it at once.
      if (isLeader) this.#committed[after] ??= afterTerm;
      if (this.#committed[after] !== afterTerm) {
        return `${id} has a snapshot up to entry ${after} of term ${afterTerm}, ` +
          "which nobody has committed";
      }
      [server.from, server.terms] = [after, []];
      server.committed = Math.max(server.committed, after);
      return this.#readOn(id, server);
    }
    let kept = Math.min(terms.length, Math.max(0, last - from));
    while (from + kept > after && terms[kept - 1] !== log.termAt(from + kept)) {
      kept--;
    }
    const removed = from + kept + 1;
    if (kept < terms.length) {
      if (terms[kept] === this.#committed[removed]) {
        return `${id} takes back entry ${removed}, which is committed`;
      }
      if (isLeader && server.leads === log.term) {
        return `${id} takes back entry ${removed} while it leads`;
      }
      terms.length = kept;
      if (server.changed >= removed) server.changed = 0;
    }
    return this.#readOn(id, server);
  }

  /** Looks at entries that are new in a log. */
  #readOn(id: string, server: Server): string | undefined {
    const { raft: { log }, from, terms } = server;
    const [last] = log.last;
    let before = this.#termAt(server, from + terms.length);
    for (let index = from + terms.length + 1; index <= last; index++) {
      const entry = log.at(index);
      if (entry === undefined) return `${id} has no entry ${index} of ${last}`;
      if (before !== undefined && entry.term < before) {
        return `${id} has entry ${index} of term ${entry.term} behind one of ` +
          `term ${before}`;
      }
      const text = JSON.stringify([before, entry]);
      const name = `${entry.term}/${index}`;
      const maker = this.#leaders.get(entry.term) ?? id;
      if (maker !== id && !this.#entries.has(name)) {
        return `${id} makes entry ${index} of term ${entry.term}, in which ` +
          `${maker} leads`;
      }
      const known = this.#entries.getOrInsert(name, text);
      if (known !== text) {
        return `entry ${index} of term ${entry.term}, or the term before it, is ` +
          `${text} at ${id}, and was ${known}`;
      }
      if (entry.members) {
        const broken = this.#checkChange(id, server, index);
        if (broken !== undefined) return broken;
      }
      terms.push(entry.term);
      before = entry.term;
    }
    return undefined;
  }

  /** Members change one at a time, by a leader that knows what is committed. */
  #checkChange(id: string, server: Server, index: number): string | undefined {
    const { raft: { commit, isLeader, log }, changed } = server;
    server.changed = index;
    if (!isLeader || log.at(index)?.term !== log.term) return undefined;
    if (changed > commit) {
      return `${id} changes the members by entries ${changed} and ${index} at once`;
    }
    if (log.termAt(commit) === log.term) return undefined;
    return `${id} changes the members before an entry of its term is committed`;
  }

  /** State Machine Safety, and that a majority has it on its disks. */
  #checkCommitted(id: string, server: Server): string | undefined {
    const { raft } = server;
    const { applied, commit, isLeader, log } = raft;
    if (applied > commit) return `${id} applies what is not committed`;
    if (commit <= server.committed) return undefined;
    const isNew = commit > this.committed;
    for (let index = server.committed + 1; index <= commit; index++) {
      const term = this.#termAt(server, index);
      if (term === undefined) {
        return `${id} commits entry ${index}, which it does not have`;
      }
      const known = this.#committed[index] ??= term;
      if (term !== known) {
        return `${id} commits entry ${index} of term ${term}, others that of ` +
          `term ${known}`;
      }
    }
    server.committed = commit;
    const term = this.#committed[commit];
    if (!isNew) return undefined;
    if (isLeader && term !== log.term) {
      return `${id} commits entry ${commit} of term ${term}, and none of its own`;
    }
    // With its own part in it the members may change at the same moment.
    const isKept = [raft.members, server.members].some((members) =>
      2 * members.filter((it) => this.#has(it, commit, term)).length >
        members.length
    );
    if (isKept) return undefined;
    return `${id} commits entry ${commit}, which no majority has on its disks`;
  }

  /** Whether a server has an entry on its disk, or had until that rotted. */
  #has(id: string, index: number, term: number): boolean {
    return [this.#servers.get(id), this.#before.get(id)].some((it) =>
      it && it.safe.last >= index && this.#termAt(it, index) === term
    );
  }

  /** Election Safety, Leader Completeness, and what it knows of the others. */
  #checkLeader(id: string, server: Server): string | undefined {
    const { isLeader, log: { term }, followers, members } = server.raft;
    if (!isLeader) {
      server.leads = 0;
      return undefined;
    }
    for (const [other, { match }] of followers) {
      const follower = this.#servers.get(other);
      if (follower?.safe.term !== term) continue; // it may follow another
      const known = this.#termAt(server, match);
      if (known === undefined || this.#has(other, match, known)) continue;
      return `${id} counts on entry ${match} at ${other}, whose disk lacks it`;
    }
    if (server.leads === term) return undefined;
    server.leads = term;
    const first = this.#leaders.getOrInsert(term, id);
    if (first !== id) return `${first} and ${id} lead in term ${term}`;
    const voters = members.filter((it) => this.#hasVoted(it, id, term));
    if (2 * voters.length <= members.length) {
      return `${id} leads in term ${term}, and has the votes of ` +
        `${voters.join(", ") || "nobody"} on disks`;
    }
    // Votes may come late: what a later term has committed, it need not have.
    if (this.#leaders.keys().some((it) => it > term)) return undefined;
    const { committed } = this;
    if (this.#termAt(server, committed) === this.#committed[committed]) {
      return undefined;
    }
    return `${id} leads in term ${term} without the committed entry ${committed}`;
  }

  #hasVoted(id: string, candidate: string, term: number): boolean {
    const vote = this.#votes.get(term)?.get(id);
    if (vote !== undefined) return vote === candidate;
    // It may have gone on to a later term before anybody looked.
    const server = this.#servers.get(id) ?? this.#before.get(id);
    return server !== undefined && server.safe.term > term;
  }
}
