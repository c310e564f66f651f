/** An error that becomes an HTTP error response. @module */
export class HttpError extends Error {
  constructor(readonly status: number, message: string) {
    super(message);
  }
}
