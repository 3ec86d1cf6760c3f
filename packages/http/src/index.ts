// The exports of @lisping/http.
export { Backoff, growBackoff, withJitter, type Pause } from './backoff.ts';
export { HttpClient, type HttpRequest } from './client.ts';
export { HttpError, isTlsFailure } from './errors.ts';
export { readAtMost, type HttpResponse } from './exchange.ts';
export { Transport } from './transport.ts';
export type { Uploaded } from './upload.ts';
