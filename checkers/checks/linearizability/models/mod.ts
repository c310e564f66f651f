/**
 * Exports the built-in models (sequential specifications) against which a
 * history can be checked for linearizability.
 *
 * @module
 */
export {
  fifoQueue,
  set,
  type SetOperation,
  stack,
  unorderedQueue,
} from "./collections.ts";
export { type ElementOperation } from "./queue_order.ts";
export { keyValue } from "./key_value.ts";
export { multiRegister, type RegisterAccess } from "./multi_register.ts";
export {
  fencedMutex,
  mutex,
  type MutexOperation,
  ownerAwareMutex,
  reentrantMutex,
  semaphore,
} from "./mutex.ts";
export { noop } from "./noop.ts";
export { casRegister, type RegisterOperation } from "./register.ts";
