// Lets a local run read its input from HDFS. Files are found as for `submit` and read by range.
import {
  isLispingError,
  LispingError,
  parseJson,
  type InputFile,
  type WalkOptions,
} from '@lisping/core';
import * as v from 'valibot';
import type { FileStatus, Hdfs } from '../hdfs/hdfs.ts';
import type { HdfsOptions } from '../hdfs/options.ts';
import { createHdfsResolver, type ResolvedHdfsPath } from '../hdfs/resolve.ts';
import { isSameFile } from '../hdfs/http/schemas.ts';
import { parseServer, urlOf } from '../hdfs/http/server.ts';
import { webHdfs } from '../hdfs/webhdfs.ts';
import { assertNoToken } from '../conf/redact-url.ts';
import { principalAt } from '../security/authenticate.ts';
import { cancelToken, getToken } from '../security/delegation-token.ts';
import { findInputs, type HdfsInputFile } from './find-inputs.ts';

export interface HdfsInputOptions {
  /** One NameNode URL, or a comma-separated list for HA. Undefined to use the environment. */
  readonly nameNode: string | undefined;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Receives a message for the user before each retry. */
  readonly onWait: (message: string) => void;
  /** A result of `delegate`. It takes precedence over the environment. */
  readonly credentials?: string | null;
}

/** The input source behind HDFS URLs in `lisping run`. */
export interface HdfsInput {
  /** Expands an `hdfs://` or `webhdfs://` URL or pattern. Each `path` is an absolute HDFS path. */
  resolve(url: string, options?: WalkOptions): Promise<InputFile[]>;
  /** Describes a file returned by `resolve`, so that another machine can `reopen` it. */
  locate(file: InputFile): { readonly url: string; readonly version: string };
  /** @throws LISPING_E_INPUT_CHANGED if the file has changed since `locate` described it. */
  reopen(location: { readonly url: string; readonly version: string }): Promise<InputFile>;
  /**
   * Reads a byte range of a file returned by `resolve`.
   *
   * @throws LISPING_E_INPUT_CHANGED if the file has changed since.
   */
  read(file: InputFile, offset: number, length: number): AsyncIterable<Uint8Array, void, undefined>;
  /** @throws LISPING_E_INPUT_CHANGED if the file has changed since `resolve` returned it. */
  verify(file: InputFile): Promise<void>;
  /**
   * Returns credentials with which another machine can read the resolved files as this user: a
   * delegation token for each cluster. Null if no cluster needs one.
   */
  delegate(): Promise<string | null>;
  /** Cancels the tokens that `delegate` got, on this machine or another. It also works after `close`. */
  revoke(credentials: string): Promise<void>;
  /** Closes the connections, and cancels the token that was used for reading. */
  close(): Promise<void>;
}

/**
 * Creates the input source. It reads no configuration and opens no connection until first used.
 *
 * @example
 * const input = hdfsInput({ nameNode: undefined, environment: process.env, onWait: console.error });
 * const [file] = await input.resolve('webhdfs://namenode:9870/logs');
 */
export function hdfsInput({
  nameNode,
  environment,
  onWait,
  credentials = null,
}: HdfsInputOptions): HdfsInput {
  const delegated = credentials === null ? [] : parseCredentials(credentials);
  let resolver: ReturnType<typeof createHdfsResolver> | null = null;
  const clients = new Map<string, Hdfs>();
  const found = new WeakMap<InputFile, ResolvedFile>();
  const lookUp = (file: InputFile): ResolvedFile => {
    const known = found.get(file);
    if (known === undefined) throw new Error(`${file.path} was not returned by resolve()`);
    return known;
  };
  const locate = (url: string): ResolvedHdfsPath => {
    resolver ??= createHdfsResolver({ nameNode, environment });
    const { options, path } = resolver(url);
    return { options: { ...options, onWait }, path };
  };
  const origins = new Set<string>();
  const connect = (url: string): { hdfs: Hdfs; origin: string; path: string } => {
    assertNoToken(url);
    const origin = /^(s?webhdfs|hdfs):\/\/[^/]*/.exec(url)?.[0];
    if (origin === undefined) throw unknownScheme(url);
    origins.add(origin);
    const { options, path } = locate(url);
    const token = delegated.find((each) => each.origin === origin)?.token;
    const key = options.nameNodes.join();
    const hdfs = clients.get(key) ?? webHdfs({ ...options, ...(token !== undefined && { token }) });
    clients.set(key, hdfs);
    return { hdfs, origin, path };
  };
  return {
    resolve: async (url, options) => {
      const { hdfs, origin, path } = connect(url);
      const files = await findInputs(hdfs, [path], options);
      for (const file of files) found.set(file, { hdfs, origin, file });
      return files;
    },
    locate: (file) => {
      const { origin, file: known } = lookUp(file);
      return { url: origin + known.path, version: versionOf(known.status) };
    },
    reopen: async ({ url, version }) => {
      const { hdfs, origin, path } = connect(url);
      const status = await hdfs.status(path).catch((error: unknown) => {
        throw asInputChanged({ path }, error);
      });
      if (versionOf(status) !== version) throw changed({ path });
      const file = { path, size: status.length, blockSize: status.blockSize, status };
      found.set(file, { hdfs, origin, file });
      return file;
    },
    read: (file, offset, length) => {
      const { hdfs, file: known } = lookUp(file);
      return translateErrors(file, hdfs.open(known.path, { offset, length, status: known.status }));
    },
    verify: async (file) => {
      const { hdfs, file: known } = lookUp(file);
      try {
        if (isSameFile(known.status, await hdfs.status(known.path))) return;
      } catch (error) {
        throw asInputChanged(file, error);
      }
      throw changed(file);
    },
    delegate: async () => {
      const tokens: Credentials = [];
      for (const origin of origins) {
        const { options } = locate(`${origin}/`);
        const token = options.token ?? (hasKerberos(options) ? await getToken(options) : null);
        if (token !== null)
          tokens.push({ origin, token, isFromEnvironment: token === options.token });
      }
      return tokens.length === 0 ? null : JSON.stringify(tokens);
    },
    revoke: async (given) => {
      for (const { origin, token, isFromEnvironment } of parseCredentials(given)) {
        if (!isFromEnvironment) await cancelToken(locate(`${origin}/`).options, token);
      }
    },
    close: async () => void (await Promise.all([...clients.values()].map((hdfs) => hdfs.close()))),
  };
}

/** `isFromEnvironment` marks the token of LISPING_HDFS_TOKEN, which Lisping must not cancel. */
const Credentials = v.array(
  v.object({ origin: v.string(), token: v.string(), isFromEnvironment: v.boolean() }),
);
type Credentials = v.InferOutput<typeof Credentials>;

function parseCredentials(text: string): Credentials {
  const parsed = v.safeParse(Credentials, parseJson(text));
  if (parsed.success) return parsed.output;
  throw new LispingError('LISPING_E_INPUT_READ', "The job's HDFS credentials are malformed");
}

/** Whether a NameNode has asked this session for Kerberos. */
function hasKerberos({ nameNodes }: HdfsOptions): boolean {
  return nameNodes.some((url) => principalAt(urlOf(parseServer(url), '/').href) !== null);
}

interface ResolvedFile {
  readonly hdfs: Hdfs;
  /** The scheme and authority of the URL that named the file. */
  readonly origin: string;
  readonly file: HdfsInputFile;
}

/** Consists of the fields that `isSameFile` compares. */
function versionOf({ fileId, length, modificationTimeMs }: FileStatus): string {
  return `${fileId} ${length} ${modificationTimeMs}`;
}

type Chunks = AsyncIterable<Uint8Array, void, undefined>;

async function* translateErrors(
  file: InputFile,
  chunks: Chunks,
): AsyncGenerator<Uint8Array, void, undefined> {
  try {
    yield* chunks;
  } catch (error) {
    throw asInputChanged(file, error);
  }
}

/** Reports a file that was replaced or deleted during the job as LISPING_E_INPUT_CHANGED. */
function asInputChanged(file: Pick<InputFile, 'path'>, error: unknown): unknown {
  const hasChanged =
    isLispingError(error) &&
    ['LISPING_E_HDFS_CHANGED', 'LISPING_E_HDFS_MISSING'].includes(error.code);
  return hasChanged ? changed(file, error) : error;
}

function changed({ path }: Pick<InputFile, 'path'>, cause?: unknown): LispingError {
  const message = `Input ${path} changed while the job was running`;
  return new LispingError('LISPING_E_INPUT_CHANGED', message, { cause });
}

function unknownScheme(url: string): LispingError {
  return new LispingError(
    'LISPING_E_USAGE',
    `Unsupported URI scheme "${url.split(':')[0]}" in ${url}`,
    {
      hint: 'Use a local path, or one of hdfs://, webhdfs:// and swebhdfs://.',
    },
  );
}
