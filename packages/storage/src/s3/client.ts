// Sends signed requests to one bucket, and retries them.
//
// aws4fetch signs them, since Amazon's SDK is about a hundred times as large. Only the SDK's
// credential providers are used (`aws-providers.ts`).
import { createHash } from 'node:crypto';
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { errorCode, isLispingError, LispingError } from '@lisping/core';
import { Backoff, Transport, type Pause } from '@lisping/storage/http';
import { AwsV4Signer } from 'aws4fetch';
import * as v from 'valibot';
import { RenewalError, type Access } from './access.ts';
import { isCutOff, parseXml } from './xml.ts';

export interface Request {
  readonly method: 'GET' | 'HEAD' | 'PUT' | 'POST' | 'DELETE';
  /** Empty for the bucket itself. */
  readonly key: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
  /** The statuses besides 2xx that the caller handles. */
  readonly accept?: readonly number[];
  /** The root element of the XML document that a response of 200 must have. */
  readonly result?: string;
  /** Retries only if the server has throttled the request, and so has not executed it. */
  readonly isAtMostOnce?: boolean;
  /** Cancels the request and its response. */
  readonly signal?: AbortSignal | undefined;
}

export interface Response {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

const IDLE_TIMEOUT_MS = 30_000;
const TRANSIENT_CODES = /^(RequestTimeout|ConditionalRequestConflict|InternalError)$/;
const DENIED_CODES = /^(InvalidToken|AuthorizationHeaderMalformed)$/;
const WRONG_REGION_CODES = /^(IllegalLocationConstraintException|PermanentRedirect)$/;
const REGION_HEADER = 'x-amz-bucket-region';
const EXPIRED_HINT =
  'The temporary keys have expired. Log in again, as with `aws sso login`, and replace or unset any keys in the AWS_ variables.';

const ErrorBody = v.object({
  Code: v.string(),
  Message: v.optional(v.string()),
  Region: v.optional(v.string()),
});

function encode(text: string): string {
  return encodeURIComponent(text).replaceAll(/[!'()*]/g, (c) => `%${c.charCodeAt(0).toString(16)}`);
}

function encodeKey(key: string): string {
  return key.split('/').map(encode).join('/');
}

/** A failure that another attempt may not have. */
class TransientError extends LispingError {
  readonly retryAfter: string | undefined;

  constructor(message: string, headers: IncomingHttpHeaders) {
    super('LISPING_E_S3', message, {
      hint: 'The server may be down or overloaded, so try again later. Otherwise, check AWS_ENDPOINT_URL and any proxy.',
    });
    this.retryAfter = headers['retry-after'];
  }
}
class ThrottledError extends TransientError {}

export class Client {
  readonly #bucket: string;
  readonly #access: () => Promise<Access>;
  readonly #onWait: (message: string) => void;
  readonly #backoff: Backoff;
  readonly #transport: Transport;
  readonly #signingKeys = new Map<string, ArrayBuffer>();
  /** Set once the server has said that the bucket is in another region. */
  #region: string | undefined;

  constructor(
    bucket: string,
    access: () => Promise<Access>,
    onWait: (message: string) => void,
    backoff: Backoff = new Backoff(),
  ) {
    this.#backoff = backoff;
    this.#transport = new Transport(IDLE_TIMEOUT_MS, backoff);
    this.#bucket = bucket;
    this.#access = access;
    this.#onWait = onWait;
  }

  locationOf(key: string): string {
    return `s3://${this.#bucket}/${key}`;
  }

  /** Names an object as the source of a copy. */
  pathOf(key: string): string {
    return `/${this.#bucket}/${encodeKey(key)}`;
  }

  /** Sends a request until it has the whole response. The request must be safe to repeat. */
  async send(request: Request): Promise<Response> {
    const pause = this.beginRetries();
    for (;;) {
      try {
        const response = await this.open(request);
        const { statusCode: status = 0, headers } = response;
        const whole = { status, headers, text: (await buffer(response)).toString() };
        if (status === 200) await this.#checkResult(request, whole);
        return whole;
      } catch (error) {
        await this.awaitRetry(request, error, pause);
      }
    }
  }

  /** Makes one attempt. The caller reads the body, and gives any error to `awaitRetry`. */
  async open(request: Request): Promise<IncomingMessage> {
    const { method, body } = request;
    const access = await this.#access();
    const region = this.#region ?? access.region;
    const { url, headers } = await new AwsV4Signer({
      method,
      url: this.#urlOf(request, region, access.endpoint),
      headers: {
        ...request.headers,
        // The signature covers the body only through this header.
        ...(body && { 'content-md5': createHash('md5').update(body).digest('base64') }),
        ...(body && { 'content-length': String(body.length) }),
      },
      service: 's3',
      region,
      accessKeyId: access.AccessKeyId,
      secretAccessKey: access.SecretAccessKey,
      sessionToken: access.SessionToken ?? '',
      cache: this.#signingKeys,
    }).sign();
    const message = { method, headers: Object.fromEntries(headers), body, signal: request.signal };
    const response = await this.#transport.send(url, message);
    const status = response.statusCode ?? 0;
    if (status < 300 || request.accept?.includes(status)) return response;
    const failed = { status, headers: response.headers, text: (await buffer(response)).toString() };
    const actual = region === access.region ? await this.#findRegion(request, failed) : '';
    if (/^[\w-]+$/.test(actual) && actual !== region) {
      this.#region = actual;
      return await this.open(request);
    }
    throw await this.#errorOf(request, failed);
  }

  /** Starts the retries of one request, for `awaitRetry`. */
  beginRetries(): Pause {
    return this.#backoff.begin();
  }

  /** Waits if `error` is worth another attempt, and otherwise throws it. */
  async awaitRetry(request: Request, error: unknown, pause: Pause): Promise<void> {
    const isTransient = error instanceof TransientError || error instanceof RenewalError;
    if (isLispingError(error) && !isTransient) throw error;
    const failure = isLispingError(error) ? error : await this.#networkError(request, error);
    const mayRepeat = request.isAtMostOnce !== true || error instanceof ThrottledError;
    const retryAfter = error instanceof TransientError ? error.retryAfter : undefined;
    const onPause = (milliseconds: number): void =>
      this.#onWait(`${failure.message}; retrying in ${(milliseconds / 1000).toFixed(1)} s`);
    if (!mayRepeat || !(await pause({ retryAfter, onPause }))) throw failure;
  }

  /** Returns the error for a response that S3 would not give. */
  unexpected(request: Request): LispingError {
    const message = `Cannot ${this.#describe(request)}: the server's response is not that of S3`;
    return new LispingError('LISPING_E_S3', message, {
      hint: "Check that AWS_ENDPOINT_URL names the server's S3 port, and check for a proxy in between.",
    });
  }

  /** Returns the error for a response that ends too early, which `awaitRetry` retries. */
  cutOff(request: Request): LispingError {
    const message = `Cannot ${this.#describe(request)}: the server's response is incomplete`;
    return new TransientError(message, {});
  }

  close(): void {
    this.#transport.close();
  }

  /**
   * Throws if a response of 200 is a failure. S3 sends the status before it has done the work, so
   * the body may hold an error, or end early. botocore retries both like a 500 (`handlers.py`,
   * `_looks_like_special_case_error`).
   */
  async #checkResult(request: Request, response: Response): Promise<void> {
    const { method, result } = request;
    const { text } = response;
    if (method === 'GET' && result === undefined) return; // the body is an object's content
    if (text.includes('<Error>')) throw await this.#errorOf(request, response);
    if (result !== undefined && (isCutOff(text, result) || isCutOff(text, 'Error')))
      throw this.cutOff(request);
  }

  /**
   * Returns the bucket's region according to a failed response, or an empty string. If the response
   * only says that the region is wrong, this asks the bucket itself, as botocore does (`utils.py`,
   * `S3RegionRedirectorv2`).
   */
  async #findRegion({ method, key }: Request, failed: Response): Promise<string> {
    const { Code = '', Region } = parseXml(failed.text, 'Error', ErrorBody) ?? {};
    const named = failed.headers[REGION_HEADER] ?? Region;
    if (named !== undefined) return String(named);
    const isWrongRegion = failed.status === 301 || WRONG_REGION_CODES.test(Code);
    if (!isWrongRegion || (method === 'HEAD' && key === '')) return '';
    const response = await this.open({ method: 'HEAD', key: '', accept: [301, 400, 403, 404] });
    return String(response.resume().headers[REGION_HEADER] ?? '');
  }

  #urlOf({ key, query = {} }: Request, region: string, endpoint: string | undefined): string {
    const amazon = `s3.${region}.amazonaws.com${region.startsWith('cn-') ? '.cn' : ''}`;
    // Amazon's certificate does not cover a bucket with a dot as a host name.
    const base =
      endpoint === undefined && /^[a-z\d-]+$/.test(this.#bucket)
        ? `https://${this.#bucket}.${amazon}`
        : `${endpoint?.replace(/\/+$/, '') ?? `https://${amazon}`}/${this.#bucket}`;
    const search = Object.entries(query).map((pair) => pair.map(encode).join('='));
    return `${base}/${encodeKey(key)}?${search.join('&')}`;
  }

  #describe({ method, key, query }: Request): string {
    const verb = { GET: 'read', HEAD: 'read', PUT: 'write', POST: 'write', DELETE: 'delete' };
    return `${key === '' ? 'list' : verb[method]} ${this.locationOf(query?.['prefix'] ?? key)}`;
  }

  async #networkError(request: Request, cause: unknown): Promise<LispingError> {
    const { endpoint = 'Amazon S3' } = await this.#access();
    const message = `Cannot ${this.#describe(request)}: the connection to ${endpoint} failed (${errorCode(cause)})`;
    return new LispingError('LISPING_E_NETWORK', message, {
      hint: 'Check AWS_ENDPOINT_URL, AWS_REGION and any proxy, and that the server is running.',
    });
  }

  async #errorOf(request: Request, { status, headers, text }: Response): Promise<LispingError> {
    const { Code = `HTTP status ${status}`, Message } = parseXml(text, 'Error', ErrorBody) ?? {};
    if (Code === 'NoSuchBucket')
      return new LispingError('LISPING_E_S3_BUCKET', `Bucket not found: ${this.#bucket}`);
    const { AccessKeyId, SecretAccessKey, SessionToken } = await this.#access();
    const detail = [SessionToken, SecretAccessKey, AccessKeyId].reduce(
      (all: string, secret) => (secret ? all.replaceAll(secret, '***') : all),
      Message ? `${Code}: ${Message}` : Code,
    );
    const message = `Cannot ${this.#describe(request)}: ${detail}`;
    if (Code === 'ExpiredToken')
      return new LispingError('LISPING_E_S3_DENIED', message, { hint: EXPIRED_HINT });
    if (status === 401 || status === 403 || DENIED_CODES.test(Code))
      return new LispingError('LISPING_E_S3_DENIED', message);
    if (status === 429 || Code === 'SlowDown') return new ThrottledError(message, headers);
    const isTransient =
      status === 200 || (status >= 500 && status !== 501) || TRANSIENT_CODES.test(Code);
    return isTransient
      ? new TransientError(message, headers)
      : new LispingError('LISPING_E_S3', message);
  }
}
