// The fixture of the HDFS tests: a real HDFS behind a fault proxy, a private directory, and an
// oracle that queries the NameNode without using the client under test.
import { createHash } from 'node:crypto';
import http from 'node:http';
import type { Hdfs } from '../../../src/hdfs/client/hdfs.ts';
import type { HdfsOptions, RetryConfig } from '../../../src/hdfs/client/options.ts';
import type { Fault } from './fault.ts';
import { startFaultProxy, type FaultProxy, type ProxyOptions } from './fault-proxy.ts';

export interface Fixture {
  readonly proxy: FaultProxy;
  /** An empty directory for this test. */
  readonly dir: string;
  /** Opens the client under test, connected through the proxy. */
  readonly open: (options?: Partial<HdfsOptions>) => Promise<Hdfs>;
  readonly oracle: Oracle;
}

/** Creates an HDFS client. */
export type Opener = (options: HdfsOptions) => Hdfs | Promise<Hdfs>;

/** Queries the real cluster directly. It supports only paths that need no encoding. */
interface Oracle {
  /** Returns null if the file does not exist. */
  read(path: string): Promise<Buffer | null>;
  names(path: string): Promise<string[]>;
  /** Counts the files in a directory, recursively. */
  files(path: string): Promise<number>;
  /** Adds entries such as `default:user:hive:rwx` to a directory's ACL. */
  addAcl(path: string, entries: string): Promise<unknown>;
}

/** Long timeouts, so that a loaded machine does not fail tests, and short backoffs. */
const TEST_RETRY_CONFIG: RetryConfig = {
  connectTimeoutMs: 120_000,
  responseTimeoutMs: 120_000,
  idleTimeoutMs: 120_000,
  unavailableTimeoutMs: 3000,
  maxAttempts: 4,
  backoffMs: 10,
  maxBackoffMs: 200,
};

/** Shorter timeouts if one of the faults can be detected only by a timeout. */
export function retryConfigFor(...faults: readonly Fault[]): Partial<RetryConfig> {
  const isWaitedFor = faults.some(({ kind }) => kind === 'silence' || kind === 'stall');
  return isWaitedFor ? { responseTimeoutMs: 3000, idleTimeoutMs: 1000 } : {};
}

interface Real {
  readonly nameNode: string;
  readonly dataNode: string;
  readonly user: string;
}

let fixtureCount = 0;

/** Creates a fixture, calls `use`, and tears the fixture down. */
export async function withFixture(
  real: Real,
  opener: Opener,
  use: (fixture: Fixture) => Promise<void>,
  proxyOptions: Omit<ProxyOptions, keyof Real> = {},
): Promise<void> {
  const proxy = await startFaultProxy({ ...real, ...proxyOptions });
  const dir = `/conformance/${process.pid}-${++fixtureCount}`;
  const opened: Hdfs[] = [];
  await ask(real, 'PUT', dir, 'MKDIRS');
  try {
    await use({
      proxy,
      dir,
      open: async (options) => {
        const { nameNode } = proxy;
        const hdfs = await opener({
          nameNodes: [nameNode],
          user: real.user,
          ...options,
          retry: { ...TEST_RETRY_CONFIG, ...options?.retry },
        });
        opened.push(hdfs);
        return hdfs;
      },
      oracle: oracleOf(real),
    });
  } finally {
    for (const hdfs of opened) await hdfs.close();
    await proxy.close();
    await ask(real, 'DELETE', dir, 'DELETE', '&recursive=true');
  }
}

function oracleOf(real: Real): Oracle {
  return {
    read: async (path) => {
      const { status, body } = await ask(real, 'GET', path, 'OPEN');
      return status === 404 ? null : body;
    },
    names: async (path) => {
      const { body } = await ask(real, 'GET', path, 'LISTSTATUS');
      // The cast gives the documented response shape.
      const list = JSON.parse(body.toString()) as {
        FileStatuses: { FileStatus: { pathSuffix: string }[] };
      };
      return list.FileStatuses.FileStatus.map(({ pathSuffix }) => pathSuffix);
    },
    addAcl: (path, entries) => ask(real, 'PUT', path, 'MODIFYACLENTRIES', `&aclspec=${entries}`),
    files: async (path) => {
      const { body } = await ask(real, 'GET', path, 'GETCONTENTSUMMARY');
      // The cast gives the documented response shape.
      const { ContentSummary } = JSON.parse(body.toString()) as {
        ContentSummary: { fileCount: number };
      };
      return ContentSummary.fileCount;
    },
  };
}

/** Sends one request to the real NameNode and follows redirects. */
async function ask(
  { nameNode, user }: Real,
  method: string,
  path: string,
  op: string,
  more = '',
): Promise<{ status: number; body: Buffer }> {
  return await fetched(`${nameNode}/webhdfs/v1${path}?op=${op}&user.name=${user}${more}`, method);
}

async function fetched(url: string, method: string): Promise<{ status: number; body: Buffer }> {
  return await new Promise((resolve, reject) => {
    const request = http.request(url, { method, agent: false }, (response) => {
      const chunks: Buffer[] = [];
      response.on('data', (chunk: Buffer) => chunks.push(chunk));
      response.on('error', reject);
      response.on('end', () => {
        const { location } = response.headers;
        if (response.statusCode === 307 && location !== undefined) {
          fetched(location, method).then(resolve, reject);
        } else resolve({ status: response.statusCode ?? 0, body: Buffer.concat(chunks) });
      });
    });
    request.on('error', reject);
    request.end();
  });
}

/** Deterministic pseudorandom bytes. They do not repeat, so missing or shifted data is detected. */
export function pseudorandomBytes(length: number, seed: string): Buffer {
  const blocks: Buffer[] = [];
  for (let i = 0; i * 32 < length; i++) {
    blocks.push(createHash('sha256').update(`${seed} ${i}`).digest());
  }
  return Buffer.concat(blocks).subarray(0, length);
}

/** Concatenates all chunks. */
export async function collect(chunks: AsyncIterable<Uint8Array>): Promise<Buffer> {
  return Buffer.concat(await Array.fromAsync(chunks));
}
