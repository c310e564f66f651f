/**
 * The interface of the playhead, which marks the current time during playback.
 *
 * @module
 */

/**
 * The current playback time. It changes on every frame, so components subscribe
 * and redraw themselves.
 */
export interface Playhead {
  /** The virtual time, in ms. */
  readonly time: number;
  readonly isPlaying: boolean;
  seek(time: number): void;
  /**
   * Records the time at which the view opened. Playback restarts from this
   * time.
   */
  opened(time: number): void;
  /** Calls `listener` whenever the playhead moves. Returns a function that unsubscribes. */
  watch(listener: () => void): () => void;
}
