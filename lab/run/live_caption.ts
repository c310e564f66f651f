/**
 * What the first screen says of the cluster beside it.
 *
 * @module
 */
import { counted } from "../../checkers/findings/words.ts";
import {
  list,
  plain,
  type Sentence,
} from "../../checkers/findings/sentence.ts";
import { type LiveCluster } from "./live_cluster.ts";

export interface LiveWords {
  /** The condition of the cluster that the caption describes. */
  readonly state:
    | "healthy"
    | "down"
    | "partitioned"
    | "catching-up"
    | "forgotten"
    | "missing"
    | "converged";
  readonly title: string;
  /** What one can do now. */
  readonly next: string;
  /** Instead of words a button: nodes compare notes, or the lesson begins. */
  readonly button?: "compare" | "learn";
  readonly mood?: "good" | "bad";
}

const words = (sentence: Sentence): string => plain(sentence);

/** @param click `Click`, or `Tap` where there is no mouse */
export function wordsFor(live: LiveCluster, click: string): LiveWords {
  const { down, cuts, lacking, compares } = live;
  const [[node, count] = ["", 0]] = lacking;
  const sum = lacking.reduce((sum, [, count]) => sum + count, 0);
  const mood = sum > 0 ? "bad" : undefined;
  if (down.length > 0) {
    const isOne = down.length === 1;
    return {
      state: "down",
      title: `${words(list(down))} ${isOne ? "is" : "are"} down. ` +
        `What the others tell ${isOne ? "it" : "them"} is lost`,
      next: `${click} ${isOne ? "it" : "them"} again to bring ${
        isOne ? "it" : "them"
      } back.`,
      mood,
    };
  }
  if (cuts.length > 0) {
    return {
      state: "partitioned",
      title: `${words(list(cuts[0]))} can't hear each other`,
      next: `${click} the link again to mend it.`,
      mood,
    };
  }
  const numbers = counted(sum, "number");
  if (sum > 0 && compares) {
    return {
      state: "catching-up",
      title: `${node} asks around for what it missed`,
      next: `${numbers} to catch up on.`,
      mood,
    };
  }
  if (sum > 0) {
    return {
      state: live.hasForgotten(node) ? "forgotten" : "missing",
      title: live.hasForgotten(node)
        ? `${node} is back, but it forgot everything`
        : count === 1
        ? `${node} will never hear of one number`
        : `${node} lacks ${count} numbers. Nobody will repeat them`,
      next: "",
      button: "compare",
      mood,
    };
  }
  if (compares) {
    return {
      state: "converged",
      title: "Everyone has caught up. That is gossip",
      next: "",
      button: "learn",
      mood: "good",
    };
  }
  return {
    state: "healthy",
    title: "Five nodes tell each other every number they hear",
    next: `${click} a node to kill it.`,
  };
}
