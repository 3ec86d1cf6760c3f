// The primary's HTTP routes, which carry files and other bulk data. transport/primary-api.ts is
// their client. Names from a URL become file names, so the patterns admit only names that are safe
// in a path.
import type { IncomingMessage, ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { parseJson } from '@lisping/core';
import type { JobSpec } from '@lisping/core/protocol';
import * as v from 'valibot';
import { tableVersionsSchema, UPLOAD_HEADER, uploadSchema } from '../transport/primary-api.ts';
import {
  badRequest,
  parseRequest,
  readJsonRequest,
  sendJson,
  type Route,
} from '../transport/server.ts';
import type { AttemptLog } from './attempt-log.ts';
import { readVerified, type Extent } from './checksums.ts';
import type { CredentialStore } from './credential-store.ts';
import { missingError } from './files.ts';
import { usedBy, type Stores } from './retention.ts';
import type { VersionStore } from './version-store.ts';

const SHA256 = '([0-9a-f]{64})';
const BLOB = new RegExp(`^/blobs/${SHA256}$`);
const PART = String.raw`(part-\d{5,10})`;
const ATTEMPT = String.raw`((?:map|reduce)-\d{1,16}\.\d{1,16}\.\d{1,16})`;

function jobPath(rest: string): RegExp {
  return new RegExp(String.raw`^/jobs/([A-Za-z0-9][\w-]{0,99})${rest}$`);
}

const TABLE_VERSIONS = /^\/runs\/([\da-f]{16})\/table-versions$/;

/** What the primary keeps for the clients and the replicas of a run, apart from its data. */
export interface RunStores {
  readonly credentials: CredentialStore;
  readonly versions: VersionStore;
}

/** `running` returns the unfinished jobs, or null while the journal is being read. */
export function primaryRoutes(
  stores: Stores,
  { credentials, versions }: RunStores,
  attempts: AttemptLog,
  running: () => readonly JobSpec[] | null,
): Route[] {
  const { blobs, outputs } = stores;
  return [
    {
      method: 'HEAD',
      path: BLOB,
      // A response to HEAD has no body for an error, so a missing blob is not one.
      handle: async (_request, response, sha256) => {
        response
          .writeHead(blobs.locate(sha256) === null ? 204 : 200, { 'content-length': 0 })
          .end();
      },
    },
    {
      method: 'GET',
      path: BLOB,
      handle: (request, response, sha256) => sendRange(request, response, blobs.get(sha256)),
    },
    {
      method: 'PUT',
      path: BLOB,
      handle: async (request, response, sha256) => {
        await blobs.put(sha256, bodyOf(request));
        response.writeHead(204).end();
      },
    },
    {
      method: 'PUT',
      path: jobPath(`/attempts/${ATTEMPT}`),
      handle: async (request, response, job, attempt) => {
        const upload = parseRequest(uploadSchema, parseJson(request.headers[UPLOAD_HEADER]));
        sendJson(response, await outputs.upload(job, attempt, upload, bodyOf(request)));
        request.resume();
      },
    },
    {
      method: 'GET',
      path: jobPath('/parts'),
      handle: async (_request, response, job) => {
        sendJson(response, outputs.list(job) ?? notFound(`the output of job ${job}`));
      },
    },
    {
      method: 'GET',
      path: jobPath(`/(parts|results)/${PART}/${SHA256}`),
      handle: (request, response, job, folder, name, sha256) => {
        const extent = outputs.locate({
          kind: folder === 'parts' ? 'part' : 'results',
          job,
          name,
          sha256,
        });
        return sendRange(request, response, extent ?? notFound(`${name} of job ${job}`));
      },
    },
    {
      method: 'GET',
      path: jobPath(String.raw`/attempt-log/(\d{1,10})`),
      handle: async (_request, response, job, from) => {
        sendJson(response, attempts.read(job, Number(from)));
      },
    },
    {
      method: 'PUT',
      path: jobPath('/credentials'),
      handle: async (request, response, job) => {
        await credentials.put(job, await readJsonRequest(v.string(), request));
        response.writeHead(204).end();
      },
    },
    {
      method: 'GET',
      path: jobPath('/credentials'),
      handle: async (_request, response, job) => sendJson(response, await credentials.get(job)),
    },
    {
      method: 'PUT',
      path: TABLE_VERSIONS,
      handle: async (request, response, run) => {
        await versions.put(run, await readJsonRequest(tableVersionsSchema, request));
        response.writeHead(204).end();
      },
    },
    {
      method: 'GET',
      path: TABLE_VERSIONS,
      handle: async (_request, response, run) => sendJson(response, await versions.get(run)),
    },
    {
      method: 'DELETE',
      path: jobPath(''),
      // An output that is still in use is left to the retention period.
      handle: async (_request, response, job) => {
        await credentials.delete(job);
        const jobs = running();
        if (jobs !== null && !(await usedBy(jobs, stores)).outputs.has(job)) {
          await outputs.delete(job);
        }
        response.writeHead(204).end();
      },
    },
  ];
}

/** Keeps the connection open if the reader stops early, so that the response can say why. */
function bodyOf(request: IncomingMessage): AsyncIterable<Uint8Array> {
  return request.iterator({ destroyOnReturn: false });
}

function notFound(what: string): never {
  throw missingError(what);
}

/** Sends `extent`, or the range `bytes=FIRST-[LAST]` of it, which must lie within it. */
async function sendRange(
  { headers: { range } }: IncomingMessage,
  response: ServerResponse,
  extent: Extent,
): Promise<void> {
  const { start, length } = extent;
  const match = /^bytes=(\d{1,16})-(\d{0,16})$/.exec(range ?? 'bytes=0-');
  const from = Number(match?.[1]);
  const to = match?.[2] ? Number(match[2]) + 1 : length;
  if (!(from <= to && to <= length)) throw badRequest(`the range is not within ${length} bytes`);
  if (from === to) return void response.writeHead(200, { 'content-length': 0 }).end();
  const chunks = readVerified({ ...extent, start: start + from, length: to - from });
  // An error in the first block is sent as the response. A later one breaks the connection, and the
  // peer gets the error when it resumes at that block.
  const first = await chunks.next();
  response.setHeader('content-length', to - from);
  if (range !== undefined) {
    response.statusCode = 206;
    response.setHeader('content-range', `bytes ${from}-${to - 1}/${length}`);
  }
  try {
    response.write(first.value);
    await pipeline(chunks, response);
  } finally {
    await chunks.return();
  }
}
