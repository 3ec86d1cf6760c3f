// The server of `lisping status --web`, with a made-up cluster.
import { get } from 'node:http';
import { expect, test } from 'vitest';
import { busyCluster, PRIMARY_DOWN, serveCluster } from './support/cluster-view.ts';

test.each([
  ['localhost:9000', 200],
  ['example.com', 403],
  ['localhost.example.com', 403],
])('the host name %s gets the status %i', async (host, expected) => {
  const { url } = await serveCluster(busyCluster(3));
  const code = await new Promise((resolve) =>
    get(`${url}status.json`, { headers: { host } }, (reply) => resolve(reply.resume().statusCode)),
  );
  expect(code).toBe(expected);
});

test("neither the status nor the metrics have an error's message or record", async () => {
  const { url } = await serveCluster(busyCluster(3));
  const [status, metrics] = await Promise.all(
    ['status.json', 'metrics'].map(async (path) => await (await fetch(url + path)).text()),
  );
  expect(status).toContain('"offset":48211');
  expect(`${status}${metrics}`).not.toMatch(/Invalid date|31\/Feb/);
});

test('/metrics escapes names, and has no outdated values while the primary is down', async () => {
  const server = await serveCluster(busyCluster(3, 'a"b\\c\nd'));
  const metrics = async (): Promise<string[]> => {
    const text = await (await fetch(`${server.url}metrics`)).text();
    return text.split('\n').filter((line) => /^[^#]/.test(line));
  };
  expect(await metrics()).toEqual(
    expect.arrayContaining([
      'lisping_up 1',
      'lisping_replicas{state="suspect"} 1',
      'lisping_replicas{state="lost"} 0',
      'lisping_replica_heartbeat_age_seconds{replica="3fa91c2077e1",address="10.0.0.11:7071"} 0.4',
      String.raw`lisping_job_info{job_id="job-c",name="a\"b\\c\nd",status="running"} 1`,
      'lisping_job_tasks_done{job_id="job-c",phase="map"} 152',
      'lisping_job_counter{job_id="job-c",name="bots"} 18204',
    ]),
  );
  server.snapshot = { ...server.snapshot, error: PRIMARY_DOWN };
  expect(await metrics()).toEqual(['lisping_up 0']);
});
