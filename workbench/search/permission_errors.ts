/**
 * Observes the runtime's permission errors by their class.
 *
 * @module
 */

/**
 * Calls `observe` with each permission error as it is created, because the
 * program or the library may catch the error and pass on only its text.
 */
export function observePermissionErrors(observe: (error: Error) => void): void {
  // The runtime holds its own reference to the class, so the class cannot be
  // replaced. Its `super()` call can be redirected.
  Object.setPrototypeOf(
    Deno.errors.NotCapable,
    class extends Error {
      constructor(message?: string, options?: ErrorOptions) {
        super(message, options);
        observe(this);
      }
    },
  );
}
