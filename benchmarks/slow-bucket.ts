// A read-only stand-in for S3 that counts round trips. It holds its responses until no request has
// arrived for a while, and then sends them all, which is one round trip.
import { once } from 'node:events';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join, sep } from 'node:path';

const QUIET_MS = 100;
const ETAG = '"1"';

type Objects = ReadonlyMap<string, Buffer>;

interface SlowBucket {
  /** The environment variables that lead to the bucket. */
  readonly variables: Readonly<Record<string, string>>;
  readonly counts: { readonly roundTrips: number; readonly requests: number };
  readonly close: () => void;
}

/** Serves the files below a directory as the bucket `lake`. */
export async function serveBucket(directory: string): Promise<SlowBucket> {
  const objects = new Map(
    readdirSync(directory, { recursive: true, encoding: 'utf8' })
      .filter((path) => statSync(join(directory, path)).isFile())
      .map((path) => [path.replaceAll(sep, '/'), readFileSync(join(directory, path))]),
  );
  const counts = { roundTrips: 0, requests: 0 };
  const held: (() => void)[] = [];
  const timer = setTimeout(() => {
    if (held.length > 0) counts.roundTrips++;
    for (const send of held.splice(0)) send();
  }, QUIET_MS);
  const server = createServer((request, response) => {
    counts.requests++;
    held.push(() => respond(objects, request, response));
    timer.refresh();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo; // it listens on TCP
  const variables = {
    AWS_ENDPOINT_URL_S3: `http://127.0.0.1:${port}`,
    AWS_ACCESS_KEY_ID: 'test',
    AWS_SECRET_ACCESS_KEY: 'test',
    no_proxy: '127.0.0.1',
  };
  return { variables, counts, close: () => server.close().closeAllConnections() };
}

function respond(
  objects: Objects,
  request: IncomingMessage,
  response: ServerResponse,
): ServerResponse {
  const url = new URL(request.url ?? '', 'http://bucket');
  const key = decodeURIComponent(url.pathname).slice('/lake/'.length);
  if (key === '') return response.end(listKeys(objects, url.searchParams));
  const content = objects.get(key);
  if (content === undefined) return response.writeHead(404).end();
  const [first = 0, last = content.length - 1] =
    request.headers.range?.match(/\d+/g)?.map(Number) ?? [];
  const body = content.subarray(first, last + 1);
  const range = `bytes ${first}-${last}/${content.length}`;
  return response
    .writeHead(206, { etag: ETAG, 'content-length': body.length, 'content-range': range })
    .end(body);
}

/** Returns a listing with a single page. */
function listKeys(objects: Objects, query: URLSearchParams): string {
  const prefix = query.get('prefix') ?? '';
  const entries = [...objects]
    .filter(([key]) => key.startsWith(prefix))
    .map(([key, { length }]) => {
      const slash = query.has('delimiter') ? key.indexOf('/', prefix.length) : -1;
      return slash < 0
        ? `<Contents><Key>${key}</Key><Size>${length}</Size><ETag>${ETAG}</ETag></Contents>`
        : `<CommonPrefixes><Prefix>${key.slice(0, slash + 1)}</Prefix></CommonPrefixes>`;
    });
  return `<ListBucketResult><IsTruncated>false</IsTruncated>${[...new Set(entries)].join('')}</ListBucketResult>`;
}
