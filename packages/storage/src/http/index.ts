// The exports of @lisping/storage/http.
export { Backoff, growBackoff, withJitter, type Pause } from './backoff.ts';
export { HttpClient, type HttpRequest, type HttpResponse } from './client.ts';
export { HttpError, isTlsFailure, TLS_HINT } from './errors.ts';
export { readAtMost } from './exchange.ts';
export { Transport } from './transport.ts';
