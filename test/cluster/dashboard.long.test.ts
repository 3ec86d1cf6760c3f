// The page of `lisping status --web` in a real Chromium, with a made-up cluster.
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { launchChromium, newStrictPage } from '../support/chromium.ts';
import { busyCluster, PRIMARY_DOWN, serveCluster } from './support/cluster-view.ts';

const HOSTILE = `<img src=x onerror="document.title = 1">\\"\n${'x'.repeat(200)}`;

describe('the page', { tags: 'needs-chromium' }, () => {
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
    const server = await serveCluster(busyCluster(20));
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
    expect(await page.innerText('#counters')).not.toContain('lisping.rows.');

    await page.click('text=word-count');
    await page.evaluate(`document.querySelector('#tasks > div').scrollTop = 100`);
    server.snapshot = { ...server.snapshot, status: busyCluster(50) };
    await page.waitForSelector('#replicas li:nth-child(50)');
    expect(await page.innerText('#counters')).toMatch(/words\s+7/);
    expect(await page.evaluate(`document.querySelector('#tasks > div').scrollTop`)).toBe(100);
  });

  test('lists a lost replica as a failure, also after it has returned', async () => {
    const server = await serveCluster({ ...busyCluster(17), failures: [] });
    const page = await open(server.url);
    expect(await page.locator('#failures li').allInnerTexts()).toEqual([
      'Replica 10.0.0.27:7071\nLost, last heartbeat 51s ago',
    ]);
    const replicas = [{ ...busyCluster(17).replicas[16]!, state: 'idle' } as const];
    server.snapshot = { ...server.snapshot, status: { ...busyCluster(1), replicas } };
    await page.getByText('Lost 36s ago, and has returned').waitFor();
    server.snapshot = { ...server.snapshot, status: { ...busyCluster(16), failures: [] } };
    await page.getByText('No failed tasks.').waitFor();
  });

  test('shows a banner while the primary or its own server is unreachable', async () => {
    const server = await serveCluster(busyCluster(3));
    const page = await open(server.url);
    server.snapshot = { ...server.snapshot, error: PRIMARY_DOWN };
    await page.getByRole('alert').getByText(PRIMARY_DOWN.message).waitFor();
    expect(await page.locator('.stale #replicas li').count()).toBe(3);
    server.snapshot = { ...server.snapshot, error: null };
    await page.getByRole('alert').waitFor({ state: 'hidden' });
    server.close();
    await page.getByRole('alert').getByText('does not answer').waitFor();
  });

  test('does not count a replica that shuts down as healthy', async () => {
    const cluster = busyCluster(2);
    const replicas = cluster.replicas.with(1, {
      ...cluster.replicas[1]!,
      state: 'draining',
      running: 0,
    });
    const page = await open((await serveCluster({ ...cluster, replicas })).url);
    expect(await page.innerText('#totals')).toMatch(
      /Healthy replicas\s+1\s+1 draining\s+Slots in use\s+4\s+of 4/,
    );
  });

  test("shows the count of reduces at a phone's width, and a long name on one line", async () => {
    const page = await open((await serveCluster(busyCluster(3, HOSTILE))).url);
    await page.setViewportSize({ width: 360, height: 800 });
    const { x, width } = (await page.locator('#jobs .meter span').nth(1).boundingBox())!;
    expect(x + width).toBeLessThan(360);
    const [long, , short] = await page.locator('#jobs a').all();
    expect((await long!.boundingBox())!.height).toBe((await short!.boundingBox())!.height);
  });

  test('shows the commands in its hints as code', async () => {
    const server = await serveCluster({ ...busyCluster(20), jobs: [] });
    const page = await open(server.url);
    expect(await page.innerText('#jobs code')).toBe('lisping run --on');
  });

  test('shows hostile names as text, within the width of the window', async () => {
    const page = await open((await serveCluster(busyCluster(3, HOSTILE, HOSTILE))).url);
    for (const section of ['#jobs', '#counters', '#tasks', '#failures']) {
      expect(await page.textContent(section)).toContain(HOSTILE);
    }
    expect(await page.locator('img').count()).toBe(0);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(1280);
  });

  test("follows the system's color scheme", async () => {
    const page = await open((await serveCluster(busyCluster(3))).url);
    const background = 'getComputedStyle(document.body).backgroundColor';
    expect(await page.evaluate(background)).toBe('rgb(255, 255, 255)');
    await page.emulateMedia({ colorScheme: 'dark' });
    expect(await page.evaluate(background)).toBe('rgb(20, 24, 29)');
  });
});
