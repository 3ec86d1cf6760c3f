// Sends calls to the metastore, one at a time, and fails over between its servers. A call first
// uses the open connection, and then a new one to each server in order. So it may run twice, and
// must be idempotent.
import { LispingError } from '@lisping/core';
import { Connection } from './connection.ts';
import { explainFailures, type Failure } from './failures.ts';
import type { MetastoreSettings } from './settings.ts';
import { MESSAGE, type Message } from './thrift/binary.ts';
import {
  MalformedReply,
  OversizedReply,
  readI32,
  readStruct,
  readText,
  type Fields,
} from './thrift/values.ts';

/** A call of one method. */
export interface Call<T> {
  readonly method: string;
  readonly fields: Fields;
  /** Converts the fields of the reply. The field `RESULT` has the method's result. */
  readonly read: (reply: Fields) => T;
  /** The field of a declared exception that `read` handles. Any other is an error. */
  readonly expectedException?: number;
}

/** Equivalent calls, for different versions of Hive. */
export type Alternatives<T> = readonly Call<T>[];

export const RESULT = 0;

/**
 * A firewall may drop an idle connection silently, and the next call would wait for its whole time
 * limit.
 */
const IDLE_MS = 60_000;
/**
 * The fields of Thrift's `TApplicationException`. Hive's own exceptions have the same `message`.
 */
const EXCEPTION = { message: 1, type: 2 } as const;
const UNKNOWN_METHOD = 1;

export class RpcClient {
  readonly #settings: MetastoreSettings;
  #connection: Connection | null = null;
  #lastCall: Promise<unknown> = Promise.resolve();
  #idleTimer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(settings: MetastoreSettings) {
    this.#settings = settings;
  }

  /** The server of the open connection, if there is one. */
  get server(): URL | undefined {
    return this.#connection?.server;
  }

  /** Makes the first of the calls whose method the server has. */
  async call<T>(alternatives: Alternatives<T>): Promise<T> {
    for (const call of alternatives) {
      const reply = await this.#enqueue(call);
      try {
        if (!isUnknownMethod(reply)) return readReply(reply, call);
      } catch (error) {
        if (!(error instanceof MalformedReply)) throw error;
        throw this.#protocolError(`sent a malformed reply to ${call.method}: ${error.message}`);
      }
    }
    const methods = alternatives.map(({ method }) => method);
    throw this.#protocolError(`has no method ${methods.join(' or ')}`);
  }

  /** Fails the pending calls, and all later ones. */
  close(): void {
    this.#isClosed = true;
    this.#disconnect();
  }

  async #enqueue(call: Call<unknown>): Promise<Message> {
    const reply = this.#lastCall.then(() => this.#sendWithFailover(call));
    this.#lastCall = reply.catch(() => {});
    return await reply;
  }

  async #sendWithFailover({ method, fields }: Call<unknown>): Promise<Message> {
    clearTimeout(this.#idleTimer);
    const current = this.server === undefined ? [] : [this.server];
    const failures: Failure[] = [];
    for (const server of [...current, ...this.#settings.servers]) {
      if (this.#isClosed)
        throw new LispingError('LISPING_E_METASTORE', 'The client of the metastore was closed');
      const connection = this.#connection ?? new Connection(server, this.#settings);
      this.#connection = connection;
      try {
        const reply = await connection.call(method, fields);
        this.#idleTimer = setTimeout(() => this.#disconnect(), IDLE_MS).unref();
        return reply;
      } catch (error) {
        failures.push({ server, phase: connection.phase, error });
        this.#disconnect();
        // Every server would send the same reply.
        if (error instanceof OversizedReply && connection.phase === 'open')
          throw oversizedError(server, method, error);
      }
    }
    throw explainFailures(failures, this.#settings);
  }

  #disconnect(): void {
    clearTimeout(this.#idleTimer);
    this.#connection?.close();
    this.#connection = null;
  }

  #protocolError(problem: string): LispingError {
    return new LispingError('LISPING_E_METASTORE', `The metastore ${problem}`, {
      hint: `Check that ${this.#settings.source} names a metastore of Hive 2.3 to 4, rather than HiveServer2.`,
    });
  }
}

function isUnknownMethod({ type, fields }: Message): boolean {
  return type === MESSAGE.exception && readI32(fields[EXCEPTION.type]) === UNKNOWN_METHOD;
}

function readReply<T>({ type, fields }: Message, call: Call<T>): T {
  if (type === MESSAGE.exception) throw rejectedError(call.method, fields);
  for (const [id, value] of Object.entries(fields)) {
    const isExpected = Number(id) === RESULT || Number(id) === call.expectedException;
    if (!isExpected) throw rejectedError(call.method, readStruct(value));
  }
  return call.read(fields);
}

function oversizedError(server: URL, method: string, { message }: OversizedReply): LispingError {
  return new LispingError(
    'LISPING_E_LIMIT',
    `Cannot read the reply of ${server.href} to ${method}: ${message}`,
    {
      hint: 'The table has too many partitions or columns. Read its directory instead, or drop old partitions.',
    },
  );
}

function rejectedError(method: string, exception: Fields): LispingError {
  // Drop Java's stack trace.
  const [reason] = readText(exception[EXCEPTION.message]).split(/\n[ \t]+at /);
  return new LispingError(
    'LISPING_E_METASTORE',
    `The metastore rejected ${method}: ${reason || 'it gave no reason'}`,
    {
      hint: "Check your permissions on the table and its directory. The metastore's log has the details.",
    },
  );
}
