/**
 * Moves the playhead with the screen's frames.
 *
 * @module
 */
import { type Playhead } from "./playhead.ts";

/** So long a run stays at its end before it starts again, in ms. */
const STAYS = 4000;
/** After a hidden page comes back, it goes on from where it was. */
const LONGEST_FRAME = 60;

/** What is played: a run, or whatever else has a time. */
export interface Played {
  readonly duration: number;
  /** Where it is so many ms of the watcher's later. */
  after(time: number, passed: number): number;
}

export class Player implements Playhead {
  #played: Played = { duration: 0, after: (time) => time };
  #time = 0;
  #speed = 1;
  #isPlaying = false;
  /** Where it begins when it starts again. */
  #first = 0;
  #frame = 0;
  #last = 0;
  #atEnd = 0;
  readonly #watchers = new Set<() => void>();

  get time(): number {
    return this.#time;
  }

  get duration(): number {
    return this.#played.duration;
  }

  get isPlaying(): boolean {
    return this.#isPlaying;
  }

  /** 1: as fast as one can follow. */
  get speed(): number {
    return this.#speed;
  }

  /** Plays another run, from a time on. */
  load(played: Played, time = this.#time): void {
    this.#played = played;
    this.#first = time;
    this.seek(time);
  }

  seek(time: number): void {
    this.#time = Math.max(0, Math.min(this.duration, time));
    this.#atEnd = 0;
    this.#tell();
  }

  /** Goes there, and stays. */
  show(time: number): void {
    this.pause();
    this.seek(time);
  }

  opened(time: number): void {
    this.#first = Math.max(0, time);
  }

  play(): void {
    if (this.#isPlaying) return;
    if (this.#time >= this.duration) this.#time = this.#first;
    this.#isPlaying = true;
    this.#last = performance.now();
    this.#frame = requestAnimationFrame(this.#next);
    this.#tell();
  }

  pause(): void {
    if (!this.#isPlaying) return;
    cancelAnimationFrame(this.#frame);
    this.#isPlaying = false;
    this.#tell();
  }

  setSpeed(speed: number): void {
    this.#speed = speed;
    this.#tell();
  }

  watch(moved: () => void): () => void {
    this.#watchers.add(moved);
    return () => this.#watchers.delete(moved);
  }

  readonly #next = () => {
    const now = performance.now();
    const passed = Math.min(LONGEST_FRAME, now - this.#last);
    this.#last = now;
    this.#frame = requestAnimationFrame(this.#next);
    if (this.#time >= this.duration) {
      this.#atEnd += passed;
      if (this.#atEnd < STAYS) return;
      [this.#time, this.#atEnd] = [this.#first, 0];
    } else {
      const next = this.#played.after(this.#time, passed * this.#speed);
      this.#time = Math.min(this.duration, next);
    }
    this.#tell();
  };

  #tell(): void {
    for (const moved of [...this.#watchers]) moved();
  }
}
