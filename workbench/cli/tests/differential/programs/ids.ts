/** A counter in a module of its own. */
export let lastId = 0;

export function advance(): void {
  lastId++;
}
