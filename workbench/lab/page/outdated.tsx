/**
 * The notice beside the results of a search or a sweep, which do not run again
 * by themselves.
 *
 * @module
 */

export const Outdated = () => (
  <p class="outdated" role="status" data-outdated>
    These results are out of date, because the program or the settings have
    changed.
  </p>
);
