// The server of `lisping status --web`, and its page in a real Chromium, with a made-up cluster.
import { get } from 'node:http';
import type { ClusterSnapshot } from '@lisping/report';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { launchChromium, newStrictPage } from '@lisping/test-support/chromium';
import { findChromium } from '@lisping/test-support/chromium'; // TRANSITION: use the tag
import { serveStatus } from '../../src/handlers/status/web.ts';
import { busyCluster } from '../support/cluster-view.ts';

const HOSTILE = `<img src=x onerror="document.title = 1">\\"\n${'x'.repeat(200)}`;
const DOWN = { message: 'Cannot reach the primary', hint: 'Start it.' };

/** Starts a server. Assign to `snapshot` to change what it serves. */
async function serve(status: ClusterSnapshot['status']) {
  const snapshot: ClusterSnapshot = { address: 'primary:7070', status, error: null };
  const state = { snapshot };
  const server = await serveStatus(0, () => state.snapshot);
  onTestFinished(() => server.close());
  return Object.assign(state, server);
}

test.each([
  ['localhost:9000', 200],
  ['example.com', 403],
  ['localhost.example.com', 403],
])('the host name %s gets the status %i', async (host, expected) => {
  const { url } = await serve(busyCluster(3));
  const code = await new Promise((resolve) =>
    get(`${url}status.json`, { headers: { host } }, (reply) => resolve(reply.resume().statusCode)),
  );
  expect(code).toBe(expected);
});

test("neither the status nor the metrics have an error's message or record", async () => {
  const { url } = await serve(busyCluster(3));
  const [status, metrics] = await Promise.all(
    ['status.json', 'metrics'].map(async (path) => await (await fetch(url + path)).text()),
  );
  expect(status).toContain('"offset":48211');
  expect(`${status}${metrics}`).not.toMatch(/Invalid date|31\/Feb/);
});

test('/metrics escapes names, and has no outdated values while the primary is down', async () => {
  const server = await serve(busyCluster(3, 'a"b\\c\nd'));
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
  server.snapshot = { ...server.snapshot, error: DOWN };
  expect(await metrics()).toEqual(['lisping_up 0']);
});

const executablePath = findChromium();

describe.skipIf(executablePath === undefined)('the page', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchChromium();
  }, 180_000);
  afterAll(() => browser?.close());

  /** The test fails if the page throws, violates its security policy or requests another server. */
  async function open(url: string): Promise<Page> {
    const page = await newStrictPage(browser, url, 'net::ERR');
    page.setDefaultTimeout(0);
    await page.goto(url);
    await page.waitForSelector('main');
    return page;
  }

  test('follows the cluster, and keeps the selected job and the scroll position', async () => {
    const server = await serve(busyCluster(20));
    const page = await open(server.url);
    expect(await page.innerText('#replicas .suspect')).toContain('10.0.0.13:7071');
    expect(await page.innerText('#tasks')).toMatch(
      /map-0\/2\.0\s+sessions\s+10\.0\.0\.11:7071\s+81%/,
    );
    expect(await page.innerText('#failures')).toMatch(
      /LISPING_E_JOB_THREW at sessions\.ts:14:11 \(logs\/03\.log, offset 48211\)/,
    );
    expect(await page.innerText('#jobs')).toContain('Retrying map task 7');
    expect(await page.innerText('#counters')).toMatch(/bots\s+18,204/);

    await page.click('text=word-count');
    await page.evaluate(`document.querySelector('#tasks > div').scrollTop = 100`);
    server.snapshot = { ...server.snapshot, status: busyCluster(50) };
    await page.waitForSelector('#replicas li:nth-child(50)');
    expect(await page.innerText('#counters')).toMatch(/words\s+7/);
    expect(await page.evaluate(`document.querySelector('#tasks > div').scrollTop`)).toBe(100);
  });

  test('shows a banner while the primary or its own server is unreachable', async () => {
    const server = await serve(busyCluster(3));
    const page = await open(server.url);
    server.snapshot = { ...server.snapshot, error: DOWN };
    await page.getByRole('alert').getByText(DOWN.message).waitFor();
    expect(await page.locator('.stale #replicas li').count()).toBe(3);
    server.snapshot = { ...server.snapshot, error: null };
    await page.getByRole('alert').waitFor({ state: 'hidden' });
    server.close();
    await page.getByRole('alert').getByText('does not answer').waitFor();
  });

  test('shows hostile names as text, within the width of the window', async () => {
    const page = await open((await serve(busyCluster(3, HOSTILE, HOSTILE))).url);
    for (const section of ['#jobs', '#counters', '#tasks', '#failures']) {
      expect(await page.textContent(section)).toContain(HOSTILE);
    }
    expect(await page.locator('img').count()).toBe(0);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(1280);
  });

  test("follows the system's color scheme", async () => {
    const page = await open((await serve(busyCluster(3))).url);
    const background = 'getComputedStyle(document.body).backgroundColor';
    expect(await page.evaluate(background)).toBe('rgb(255, 255, 255)');
    await page.emulateMedia({ colorScheme: 'dark' });
    expect(await page.evaluate(background)).toBe('rgb(20, 24, 29)');
  });
});
