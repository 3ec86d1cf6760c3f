// One connection to one server of the metastore. It carries one call at a time, and is unusable
// after an error. Only the timer of a pending step keeps the process alive.
import { once } from 'node:events';
import { connect, isIP, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { GssapiContext } from '@lisping/storage/hdfs';
import type { MetastoreSettings } from './settings.ts';
import { encodeMessage, MESSAGE, readMessage, type Message } from './thrift/binary.ts';
import { logInWithKerberos } from './thrift/sasl.ts';
import { framedTransport, socketTransport, type Transport } from './thrift/transport.ts';
import { MalformedReply, text, textList, type Fields } from './thrift/values.ts';

/**
 * The time limit to connect, and again to log in. It is short, so that a server that hangs delays
 * failover little.
 */
const CONNECT_TIMEOUT_MS = 20_000;

type Phase = 'connecting' | 'logging-in' | 'open';

export class Connection {
  readonly server: URL;
  readonly #settings: MetastoreSettings;
  readonly #socket: Socket;
  #transport: Transport;
  #kerberos: GssapiContext | undefined;
  #sequence = 0;
  #phase: Phase = 'connecting';

  constructor(server: URL, settings: MetastoreSettings) {
    const host = server.hostname.replaceAll(/[[\]]/g, ''); // a URL has an IPv6 address in brackets
    const port = Number(server.port);
    this.server = server;
    this.#settings = settings;
    this.#socket = settings.usesTls
      ? connectTls({ host, port, ...(isIP(host) === 0 && { servername: host }) })
      : connect({ host, port });
    this.#socket.setNoDelay().unref();
    this.#transport = socketTransport(this.#socket);
  }

  /** How far the connection has come. */
  get phase(): Phase {
    return this.#phase;
  }

  /** Sends a call, after logging in if it is the first. */
  async call(method: string, fields: Fields): Promise<Message> {
    if (this.#phase !== 'open') await this.#open();
    return await this.#limitTime(this.#settings.timeoutMs, this.#exchange(method, fields));
  }

  /** Fails a pending call. */
  close(): void {
    this.#socket.destroy(new Error('the client was closed'));
    this.#kerberos?.close();
  }

  async #open(): Promise<void> {
    const { timeoutMs, usesTls } = this.#settings;
    const limitMs = Math.min(timeoutMs, CONNECT_TIMEOUT_MS);
    await this.#limitTime(limitMs, once(this.#socket, usesTls ? 'secureConnect' : 'connect'));
    this.#phase = 'logging-in';
    await this.#limitTime(limitMs, this.#logIn());
    this.#phase = 'open';
  }

  async #logIn(): Promise<void> {
    const { login, isFramed } = this.#settings;
    if (login.kind === 'kerberos') {
      this.#kerberos = new GssapiContext(this.server, login.environment);
      this.#transport = await logInWithKerberos(this.#transport, this.#kerberos, login.principal);
      return;
    }
    if (isFramed) this.#transport = framedTransport(this.#transport);
    // The server then accesses files as this user. Like Hive's client, go on if the server
    // declines.
    await this.#exchange('set_ugi', { 1: text(login.user), 2: textList([]) });
  }

  async #exchange(method: string, fields: Fields): Promise<Message> {
    const sequence = this.#sequence++;
    await this.#transport.write(encodeMessage({ type: MESSAGE.call, method, sequence, fields }));
    const reply = await readMessage(this.#transport.reader);
    const isReply = reply.type === MESSAGE.reply || reply.type === MESSAGE.exception;
    if (!isReply || reply.sequence !== sequence)
      throw new MalformedReply(`it is not the reply to ${method}`);
    return reply;
  }

  async #limitTime<T>(limitMs: number, step: Promise<T>): Promise<T> {
    const timer = setTimeout(() => {
      this.#socket.destroy(new Error(`timed out after ${limitMs / 1000} s`));
    }, limitMs);
    try {
      return await step;
    } finally {
      clearTimeout(timer);
    }
  }
}
