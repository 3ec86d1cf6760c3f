// The three ways to authorize a request to a REST catalog. None of them lets a secret into an
// error.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Backoff } from '@lisping/storage/http';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { Variables } from '../../src/tables/metadata/trust.ts';
import { restTable } from '../../src/tables/catalog/catalog.ts';
import { RestClient } from '../../src/tables/catalog/rest-client.ts';
import { CommitRefusedError } from '../../src/tables/errors.ts';

type Answer = (request: Request) => Response | Promise<Response>;

/** Returns a clock whose pauses take no real time. */
function createClock() {
  let time = 0;
  return {
    now: () => time,
    async sleep(milliseconds: number) {
      time += milliseconds;
    },
  };
}

/** Returns a table of a catalog that gives these answers, and the requests that it has got. */
function tableWith(environment: Variables, answer: Answer) {
  const requests: Request[] = [];
  const client = new RestClient(
    { LISPING_CATALOG: 'https://catalog.test/api', ...environment },
    async ({ url, method, headers, body }) => {
      const init = { method, headers, body: body ?? null };
      requests.push(new Request(url, init));
      const response = await answer(new Request(url, init));
      const retryAfter = response.headers.get('retry-after') ?? undefined;
      return {
        status: response.status,
        isOk: response.ok,
        text: await response.text(),
        retryAfter,
      };
    },
    new Backoff(createClock()),
  );
  return { table: restTable(client, 'table://shop.north.sales', { environment: {} }), requests };
}

const serve: Answer = ({ url }) =>
  Response.json(
    url.includes('/v1/config') ? { overrides: { prefix: 'p' } } : { metadata: { n: 1 } },
  );

test('a catalog on another machine cannot place a table on this one', async () => {
  const { table } = tableWith({}, () => Response.json({ metadata: { location: 'file:/home' } }));
  await expect(table.load()).rejects.toThrow('the catalog is on catalog.test');
});

test('client credentials get a token, and another when it has expired', async () => {
  let issued = 0;
  let valid = 1;
  const { table, requests } = tableWith({ LISPING_CATALOG_CREDENTIAL: 'me:s&c:ret' }, (request) => {
    if (request.url.endsWith('/api/v1/oauth/tokens'))
      return Response.json({ access_token: `token-${++issued}` });
    return request.headers.get('authorization') === `Bearer token-${valid}`
      ? serve(request)
      : new Response('', { status: 419 });
  });
  expect(await table.load()).toEqual({ n: 1 });
  valid = 2;
  expect(await table.commit({ requirements: [], updates: [] })).toBe('committed');
  expect(issued).toBe(2);
  expect(await requests[0]?.text()).toBe(
    'grant_type=client_credentials&client_id=me&client_secret=s%26c%3Aret&scope=catalog',
  );
  expect(requests.at(-1)?.url).toBe(
    'https://catalog.test/api/v1/p/namespaces/shop%1Fnorth/tables/sales',
  );
});

test.each(['glue', 's3tables'])(
  'a request to %s on AWS is signed with the keys for S3',
  async (service) => {
    const environment = {
      LISPING_CATALOG: `https://${service}.eu-north-1.amazonaws.com/iceberg`,
      AWS_ACCESS_KEY_ID: 'ID',
      AWS_SECRET_ACCESS_KEY: 'secret',
      AWS_SESSION_TOKEN: 'session',
    };
    const { table, requests } = tableWith(environment, serve);
    await table.load();
    const headers = Object.fromEntries(requests.at(-1)?.headers ?? []);
    expect(headers).toMatchObject({
      authorization: expect.stringMatching(
        `^AWS4-HMAC-SHA256 Credential=ID/\\d{8}/eu-north-1/${service}/aws4_request, .*Signature=`,
      ),
      'x-amz-security-token': 'session',
    });
  },
);

test.each<[Variables, string]>([
  [{ LISPING_CATALOG_TOKEN: 'hunter2' }, 'LISPING_CATALOG_TOKEN'],
  [{ LISPING_CATALOG_TOKEN: 'hunter2\nmore' }, 'LISPING_CATALOG_TOKEN'],
  [{ LISPING_CATALOG_CREDENTIAL: 'me:hunter2' }, 'LISPING_CATALOG_CREDENTIAL'],
  [{ LISPING_CATALOG_CREDENTIAL: 'hunter2' }, 'LISPING_CATALOG_CREDENTIAL'],
  [{ LISPING_CATALOG: 'https://me:hunter2@catalog.test' }, 'LISPING_CATALOG'],
])(
  'the error for %j names the variable, and hides the secret even if the catalog repeats it',
  async (environment, variable) => {
    const echo: Answer = async (request) =>
      new Response(`${request.headers.get('authorization')} ${await request.text()}`, {
        status: 401,
      });
    const error = await (async () => await tableWith(environment, echo).table.load())().catch(
      (thrown: unknown) => thrown,
    );
    expect(error).toMatchObject({ code: 'LISPING_E_CONFIG' });
    expect(JSON.stringify(error)).toContain(variable);
    expect(JSON.stringify(error)).not.toContain('hunter2');
  },
);

test('a commit is sent once, and only a definite answer counts as a refusal', async () => {
  for (const [status, isRefusal] of [
    [403, true],
    [502, false],
  ] as const) {
    const { table, requests } = tableWith({}, (request) =>
      request.method === 'POST' ? new Response('', { status }) : serve(request),
    );
    const error = await table
      .commit({ requirements: [], updates: [] })
      .catch((thrown: unknown) => thrown);
    expect(error instanceof CommitRefusedError).toBe(isRefusal);
    expect(requests.filter(({ method }) => method === 'POST')).toHaveLength(1);
  }
});

test('a request for a token is repeated after an outage', async () => {
  const replies = [new Response('', { status: 503 }), Response.json({ access_token: 'token' })];
  const environment = { LISPING_CATALOG_CREDENTIAL: 'me:secret' };
  const { table } = tableWith(environment, (request) => replies.shift() ?? serve(request));
  expect(await table.load()).toEqual({ n: 1 });
});

test('an outage is a failure of the network, which a scheduler may retry', async () => {
  const environment = { LISPING_CATALOG: 'https://catalog.test' };
  const client = new RestClient(environment, () => Promise.reject(new Error('reset')));
  await expect(client.request('tables', {})).rejects.toMatchObject({ code: 'LISPING_E_NETWORK' });
  expect(client.errorOf({ status: 503, isOk: false, text: '' }).code).toBe('LISPING_E_NETWORK');
});

test("a request through a proxy outlasts a minute's outage", async () => {
  let time = 0;
  const clock = {
    now: () => time,
    async sleep(milliseconds: number) {
      time += milliseconds;
    },
  };
  const proxy = createServer(({ url }, response) =>
    response.writeHead(time < 60_000 ? 503 : 200, { 'retry-after': '30' }).end(url),
  );
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  vi.stubEnv('http_proxy', `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`);
  vi.stubEnv('no_proxy', '127.0.0.1');
  const client = new RestClient(
    { LISPING_CATALOG: 'http://catalog.invalid' },
    undefined,
    new Backoff(clock),
  );
  onTestFinished(() => {
    vi.unstubAllEnvs();
    client.close();
    proxy.close();
  });
  expect(await client.request('config')).toMatchObject({
    isOk: true,
    text: 'http://catalog.invalid/v1/config',
  });
  expect(time).toBe(60_000);
});

// The tests below follow open-api/rest-catalog-open-api.yaml in apache/iceberg.

/** Answers the request for the configuration with `config`, and all others with `answer`. */
function configured(config: object, answer: Answer = serve): Answer {
  return (request) =>
    request.url.endsWith('/v1/config') ? Response.json(config) : answer(request);
}

// `getConfig`: overrides replace the client's settings, and defaults do not.
test.each([
  ['overrides', 'https://catalog.test/other/v1/namespaces/'],
  ['defaults', 'https://catalog.test/api/v1/namespaces/'],
])('with a uri in the %s, requests go to %s', async (kind, start) => {
  const config = { [kind]: { uri: 'https://catalog.test:443/other/' } };
  const { table, requests } = tableWith({}, configured(config));
  await table.load();
  expect(requests.at(-1)?.url).toBe(`${start}shop%1Fnorth/tables/sales`);
});

test.each(['http://catalog.test/api', 'http://localhost:8181/api/', 'http://catalog:8181'])(
  'a catalog behind a gateway, which calls itself %s, is still reached through the gateway',
  async (uri) => {
    const { table, requests } = tableWith({}, configured({ overrides: { uri } }));
    await table.load();
    expect(requests.at(-1)?.url).toBe(
      'https://catalog.test/api/v1/namespaces/shop%1Fnorth/tables/sales',
    );
  },
);

test.each([
  ['https://me:hunter2@other.test/new', 'another server, https://other.test/new'],
  ['http://catalog.test/new', 'another server'],
  ['https://catalog.test:8443/new', 'another server'],
  ['/api', 'an invalid URL'],
])('the override %s gets no request', async (uri, problem) => {
  const { table, requests } = tableWith({}, configured({ overrides: { uri } }));
  await expect(table.load()).rejects.toThrow(problem);
  expect(requests).toHaveLength(1);
});

// `LoadTableResult`: with `server`, clients must use the catalog's scan planning.
test("a table whose scans the catalog must plan is refused, and the table's setting wins", async () => {
  const load = (defaults: object, config: object) => {
    const answer = configured({ defaults }, () => Response.json({ metadata: {}, config }));
    return tableWith({}, answer).table.load();
  };
  const server = { 'scan-planning-mode': 'server' };
  await expect(load({}, server)).rejects.toThrow('server-side scan planning');
  await expect(load(server, {})).rejects.toThrow('server-side scan planning');
  expect(await load(server, { 'scan-planning-mode': 'client' })).toEqual({});
});

// AWS Glue assigns no location: https://github.com/duckdb/duckdb-iceberg/issues/1128
test("a catalog that needs a location gets one below the namespace's", async () => {
  const glue = (properties: object, refusal = 'Location cannot be null') =>
    tableWith(
      {},
      configured({}, async (request) => {
        if (request.method === 'GET') return Response.json({ properties });
        const hasLocation = (await request.text()).includes('"location"');
        return new Response(hasLocation ? '{}' : refusal, { status: hasLocation ? 200 : 400 });
      }),
    );
  const { table, requests } = glue({ location: 's3://lake/shop/' });
  await table.create({});
  expect(await requests.at(-1)?.json()).toEqual({
    name: 'sales',
    location: 's3://lake/shop/sales',
  });
  await expect(glue({}).table.create({})).rejects.toThrow('the namespace shop.north has none');
  await expect(glue({}, 'Bad schema').table.create({})).rejects.toThrow('answered 400: Bad schema');
});

// ExponentialHttpRequestRetryStrategy.java, and `ServiceUnavailableResponse`: a request that got
// 503 may have been processed. The last reply of each case repeats for ever.
test.each([
  ['429, 200', 'committed'],
  ['429, 409', 'conflict'],
  ['429', 'refused'],
  ['503, 200', 'unknown'],
  ['503 later, 200', 'committed'],
  ['503 later, 409', 'unknown'],
  ['503 later, 429', 'unknown'],
  ['503 later, 400', 'unknown'],
])('a commit that gets %s is %s', async (replies, expected) => {
  const queue = replies.split(', ');
  const { table } = tableWith(
    {},
    configured({}, () => {
      const [status, later] = ((queue.length > 1 ? queue.shift() : queue[0]) ?? '').split(' ');
      const headers = later ? { 'retry-after': '1' } : {};
      return new Response('', { status: Number(status), headers });
    }),
  );
  const outcome = await table
    .commit({ requirements: [], updates: [] })
    .catch((error: unknown) => (error instanceof CommitRefusedError ? 'refused' : 'unknown'));
  expect(outcome).toBe(expected);
});

// `LoadTableResult`: `token` is the bearer token for the table's requests.
test("a commit uses the table's token, then the user's, and no error shows either", async () => {
  const { table, requests } = tableWith(
    { LISPING_CATALOG_TOKEN: 'of-user' },
    configured({}, ({ method }) =>
      method === 'GET'
        ? Response.json({ metadata: {}, config: { token: 'of-table' } })
        : new Response('of-table of-user', { status: 401 }),
    ),
  );
  expect(await table.load()).toEqual({});
  await expect(table.commit({ requirements: [], updates: [] })).rejects.toThrow('401: *** ***');
  expect(requests.slice(-2).map(({ headers }) => headers.get('authorization'))).toEqual([
    'Bearer of-table',
    'Bearer of-user',
  ]);
});
