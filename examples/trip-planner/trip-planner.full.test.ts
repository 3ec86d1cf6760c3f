// Starts the application as a user does, and drives its page in Chromium. The tests share one
// server, whose zip archive they replace before they rebuild.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { buffer } from 'node:stream/consumers';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ZipFile } from 'yazl';
import { launchChromium, newStrictPage } from '@lisping/test-support/chromium';
import { ROOT } from '@lisping/test-support/cli';
import { FILES } from './feed.ts';
import { generateFeed } from './generate.ts';
import type { Leg } from './network.ts';

type Feed = Record<string, string>;

const WAIT = { timeout: 120_000 };

const readFeed = (directory: string): Feed =>
  Object.fromEntries(FILES.map((file) => [file, readFileSync(join(directory, file), 'utf8')]));

/**
 * Finds the fewest stops for each route and pair of routes by trying every ride on every trip. It
 * reads only the generator's CSV, whose stop times are in order.
 */
function bruteForce(feed: Feed, from: string, to: string): Record<string, number> {
  const table = (file: string) =>
    feed[file]!.trim()
      .split('\n')
      .slice(1)
      .map((row) => row.split(','));
  const stopTimes = table('stop_times.txt');
  const rides = table('trips.txt').flatMap(([route, trip]) => {
    const stops = stopTimes.filter((row) => row[0] === trip).map((row) => row[1]);
    return stops.flatMap((start, i) =>
      stops.slice(i + 1).map((end, j) => ({ route: route!, start, end, length: j + 1 })),
    );
  });
  const best: Record<string, number> = {};
  const offer = (routes: string, length: number) =>
    (best[routes] = Math.min(length, best[routes] ?? Infinity));
  const [firsts, seconds] = [
    rides.filter((ride) => ride.start === from),
    rides.filter((ride) => ride.end === to),
  ];
  for (const ride of firsts) if (ride.end === to) offer(ride.route, ride.length);
  for (const a of firsts) {
    for (const b of seconds.filter((ride) => ride.start === a.end)) {
      const direct = Math.min(best[a.route] ?? Infinity, best[b.route] ?? Infinity);
      if (a.length + b.length < direct) offer(`${a.route} ${b.route}`, a.length + b.length);
    }
  }
  return best;
}

/** A module that delays the server's response to Ctrl-C, as a large feed or a busy machine does. */
const BUSY_AT_CTRL_C = `
  const block = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 500);
  if (process.argv[1]?.includes('trip-planner')) process.prependOnceListener('SIGINT', block);`;

describe('the trip planner', { tags: 'needs-chromium' }, () => {
  let home: string;
  let server: ReturnType<typeof spawn>;
  let browser: Browser;
  let url: string;
  let city: Feed;
  const quirky = readFeed(join(import.meta.dirname, 'input'));

  /** Writes an archive as macOS does: the files are in a folder, with metadata beside it. */
  async function writeZip(feed: Feed, edit = (_bytes: Buffer): unknown => undefined) {
    const zip = new ZipFile();
    for (const [file, text] of Object.entries(feed)) {
      zip.addBuffer(Buffer.from(text), `gtfs/${file}`, { compress: file === 'stop_times.txt' });
      zip.addBuffer(Buffer.from([0, 5, 22, 7]), `__MACOSX/gtfs/._${file}`);
    }
    zip.end();
    const bytes = await buffer(zip.outputStream);
    edit(bytes);
    writeFileSync(join(home, 'feed.zip'), bytes);
  }

  beforeAll(async () => {
    home = mkdtempSync(join(tmpdir(), 'lisping-test-'));
    mkdirSync(join(home, 'tmp'));
    generateFeed(home, 2);
    city = readFeed(home);
    // Make route 12 one-way, so that the direction of travel matters.
    city['trips.txt'] = city['trips.txt']!.replaceAll(/^12,12-[13]\n/gm, '');
    await writeZip(city);
    // --ignore-scripts skips the installation and the build that precede the script.
    const npm = ['run', '-s', '--ignore-scripts', '--prefix', ROOT];
    const args = [...npm, 'trip-planner', '--', 'feed.zip', '--port=0'];
    const preload = `--import=data:text/javascript,${encodeURIComponent(BUSY_AT_CTRL_C)}`;
    const env = { ...process.env, TMPDIR: join(home, 'tmp'), NODE_OPTIONS: preload };
    server = spawn('npm', args, {
      cwd: home,
      env,
      detached: true,
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    const [line] = await once(createInterface(server.stdout!), 'line');
    url = /http:\S+/.exec(line)![0];
    browser = await launchChromium();
  }, 300_000);
  afterAll(async () => {
    if (server.stdout?.closed === false) process.kill(-server.pid!, 'SIGKILL');
    await browser.close();
    rmSync(home, { recursive: true, force: true });
  }, 300_000);

  async function open(): Promise<Page> {
    const page = await newStrictPage(browser, url, 'no message is expected');
    page.setDefaultTimeout(WAIT.timeout);
    await page.goto(url);
    await page.locator('#stops option').first().waitFor({ state: 'attached' });
    return page;
  }
  const textOf = (page: Page, selector: string) =>
    expect.poll(() => page.textContent(selector), WAIT);
  const cardsOf = (page: Page) =>
    expect.poll(
      async () =>
        (await page.locator('.connection').allInnerTexts()).map((text) =>
          text.replaceAll(/\s+/g, ' '),
        ),
      WAIT,
    );
  async function search(page: Page, from: string, to: string) {
    await page.fill('#from', from);
    await page.fill('#to', to);
  }

  test('finds the connections that brute force finds', async () => {
    const page = await open();
    const stops = city['stops.txt']!.trim()
      .split('\n')
      .slice(1)
      .map((row) => row.split(','));
    const kinds = new Set<string>();
    for (const [i, [from = '', fromName = '']] of stops.entries()) {
      const [to = '', toName = ''] = stops[(i * 37 + 5) % stops.length]!;
      if (from === to) continue;
      const expected = bruteForce(city, from, to);
      const found = (await (
        await fetch(`${url}api/connections?from=${from}&to=${to}`)
      ).json()) as Leg[][];
      const lengths = found.map((legs) => [
        legs.map((leg) => leg.route).join(' '),
        legs.flatMap((leg) => leg.stops.slice(1)).length,
      ]);
      expect(lengths.sort(), `${from} to ${to}`).toEqual(Object.entries(expected).sort());

      // Look at the page once for each kind of result.
      const kind = [...new Set(found.map((legs) => legs.length))].sort().join();
      if (kinds.has(kind)) continue;
      kinds.add(kind);
      await search(page, fromName, toName);
      const shown = async () =>
        (await page.locator('.connection').allInnerTexts())
          .map((text) => {
            const legs = [...text.matchAll(/(\w+)\s+to \D+(\d+) stop/g)];
            return [
              legs.map((leg) => leg[1]).join(' '),
              legs.reduce((sum, leg) => sum + Number(leg[2]), 0),
            ];
          })
          .sort();
      await expect.poll(shown, WAIT).toEqual(Object.entries(expected).sort());
      const totals = (await page.locator('.connection strong').allInnerTexts()).map(parseFloat);
      expect(totals).toEqual(Object.values(expected).sort((a, b) => a - b));
      if (kind === '') await textOf(page, '#results').toContain('No connection');
      expect(await page.locator('#map .line').count()).toBe(found[0]?.length ?? 0);
    }
    expect([...kinds].sort()).toEqual(['', '1', '1,2', '2']);
    expect((await fetch(`${url}api/connections`)).status).toBe(400);
    expect((await fetch(`${url}api/connections?from=0-9&to=nowhere`)).status).toBe(404);
  });

  test('takes the short way around a ring, and keeps the selected trip after a reload', async () => {
    const page = await open();
    const selected = () => page.innerText('.connection:has(:checked)');
    await search(page, 'Alder Gate', 'Mill Road');
    expect(await selected()).toMatch(/Linden Road\s+1 stop[^]*Mill Road\s+1 stop/);
    await page.locator('.connection').nth(1).click();
    const second = await selected();
    await page.reload();
    expect(await selected()).toBe(second);
  });

  test('names a stop of a link that it does not know', async () => {
    const page = await open();
    await page.goto(`${url}#from=0-9&to=nowhere`);
    await textOf(page, '#results').toContain('No stop is named “nowhere”');
  });

  test('writes on an orange badge in black, which has the higher contrast', async () => {
    const page = await open();
    await page.goto(`${url}#from=1-12&to=2-11`);
    await textOf(page, '.leg b').toBe('13');
    expect(await page.evaluate(`getComputedStyle(document.querySelector('.leg b')).color`)).toBe(
      'color(srgb-linear 0 0 0)',
    );
  });

  test('follows a link that is pasted into the open tab, and names the limit on transfers', async () => {
    const page = await open();
    await search(page, 'Alder Gate', 'Mill Road');
    await textOf(page, '#results').toContain('at most one transfer were tried');
    const link = page.url();
    await search(page, 'Mill Road', 'Castle Heights');
    await page.goto(link);
    await expect.poll(() => page.inputValue('#from'), WAIT).toBe('Alder Gate');
    expect(await page.inputValue('#to')).toBe('Mill Road');
  });

  test('keeps the trip and its long labels in view when the window gets narrower', async () => {
    const page = await open();
    await page.goto(`${url}#from=0-9&to=19-4`);
    await page.locator('#map .line').first().waitFor();
    await page.evaluate(
      `document.querySelector('.leaflet-tooltip b').append(' Platform'.repeat(9))`,
    );
    await page.setViewportSize({ width: 375, height: 800 });
    const isInView = `[...document.querySelectorAll('.leaflet-tooltip')].every((label) => {
      const [box, map] = [label, document.querySelector('#map')].map((e) => e.getBoundingClientRect());
      return box.left >= map.left && box.right <= map.right && box.top >= map.top;
    })`;
    await expect.poll(() => page.evaluate(isInView), WAIT).toBe(true);
  });

  test('chooses the stop under a click on the map', async () => {
    const page = await open();
    await page.fill('#to', 'Castle Heights');
    const { x, y, width, height } = (await page.locator('#map .marker').boundingBox())!;
    await page.mouse.click(x + width / 2, y + height / 2);
    expect(await page.inputValue('#from')).toBe('Castle Heights');
  });

  test('keeps serving the previous result after a failed or canceled build', async () => {
    const page = await open();
    const { 'trips.txt': _, ...withoutTrips } = city;
    const withoutColumn = { ...city, 'stop_times.txt': 'trip_id,stop,stop_sequence\nM1-0,0-9,1\n' };
    const failures: [write: () => unknown, error: string][] = [
      [() => writeZip(withoutTrips), 'feed.zip has no trips.txt'],
      [() => writeZip(withoutColumn), 'stop_times.txt has no column "stop_id"'],
      [
        () => writeZip(city, (zip) => zip.write('X', zip.indexOf('Castle'))),
        'stops.txt is corrupt',
      ],
      [
        () => writeZip({ ...quirky, 'stops.txt': 'stop_id\n"open\n' }),
        'Invalid CSV in stops.txt at byte 8',
      ],
      [() => writeFileSync(join(home, 'feed.zip'), '<html>'), 'Cannot read feed.zip as a zip'],
    ];
    for (const [write, error] of failures) {
      await write();
      await page.click('#rebuild');
      await textOf(page, '#error').toContain(error);
    }
    await textOf(page, '#status').toBe('The build failed. Showing the previous result.');

    // The page itself clicks at the first progress event, so that the build cannot finish first.
    await writeZip(quirky);
    await page.evaluate(`new MutationObserver(([{ target }]) => {
      if (target.textContent.startsWith('Pass 1,')) document.getElementById('cancel').click();
    }).observe(document.getElementById('status'), { childList: true })`);
    await page.click('#rebuild');
    await textOf(page, '#status').toBe('Canceled. Showing the previous result.');
    await search(page, 'Baker Bridge', 'Canal Bridge');
    await cardsOf(page).toEqual(['2 stops, direct M1 to Canal Bridge 2 stops']);
  });

  test('reads the quirks of real feeds, and warns about what it skips', async () => {
    const page = await open();
    const html = '<img src=x onerror=alert(1)>';
    const feed = { ...quirky };
    feed['stops.txt'] += `${html},"a\tb",11.5,48.1,,nowhere\n`;
    feed['stops.txt'] += 'Egg,egg,,,,hen\nHen,hen,,,,egg\n';
    feed['routes.txt'] += 'unused,"Two\nlines",U,\n';
    feed['trips.txt'] += 'ghost,daily,haunted\nzoo,daily,twice\n';
    feed['stop_times.txt'] +=
      'haunted,1,zoo\nhaunted,2,gone\nhaunted,x,harbor\nhaunted,3,a\tb\nlost,1,zoo\ntwice,1,zoo\ntwice,1,airport\n';
    feed['stop_times.txt'] += 'haunted,4,egg\nhaunted,5\n';
    for (const file of FILES) feed[file] = feed[file]!.replaceAll('\n', '\r\n');
    await writeZip(feed);
    await page.click('#rebuild');
    await textOf(page, '#summary').toBe('10 stops · 4 routes');
    expect((await page.textContent('#warnings'))!.split('\n').sort()).toEqual([
      expect.stringMatching(/^A quote makes the record in routes.txt at byte \d+ span/),
      'Routes named by their id because routes.txt lacks them: 1',
      'Stop times skipped for an invalid stop_sequence: 1',
      'Stop times skipped for an unknown stop_id: 2',
      'Stops with an unknown or circular parent_station: 3',
      'Trips skipped because trips.txt lacks them: 1',
      'Trips skipped for two stops with the same stop_sequence: 1',
    ]);

    await search(page, 'zoo', 'market');
    await page.locator('#to').blur();
    await textOf(page, '#results').toBe(
      '2 stops are named “market”. Choose Market (market-east) or Market (market-west).',
    );
    // Route Z is white in the feed, and one of its stop times is listed twice.
    await search(page, '"old" harbor', 'ZOO');
    await cardsOf(page).toEqual(['1 stop, direct Z to Zoo 1 stop']);
    expect(await page.evaluate(`getComputedStyle(document.querySelector('.line')).stroke`)).toMatch(
      /^oklch\(0\.75 /,
    );

    // The transfer is from a boarding area to another platform, and route 1 serves Église only on
    // its way out.
    await search(page, 'market (MARKET-west)', 'église');
    await cardsOf(page).toEqual([
      '2 stops, one transfer Harbor Loop to Central Station 1 stop 1 to Église 1 stop',
    ]);
    await search(page, 'The "Old" Mill', 'Église');
    await cardsOf(page).toEqual(['2 stops, direct 1 to Église 2 stops']);
    await page.click('#swap');
    await cardsOf(page).toEqual([
      '3 stops, one transfer 1 to Airport 1 stop 1 to The "Old" Mill 2 stops',
    ]);
    await search(page, '"Old" Harbor', html);
    await cardsOf(page).toEqual([`2 stops, one transfer Z to Zoo 1 stop ghost to ${html} 1 stop`]);
    expect(await page.locator('img').count()).toBe(0);
  });

  test('leaves no files behind after Ctrl-C during a build', async () => {
    const leftovers = () =>
      readdirSync(join(home, 'tmp')).filter((name) => /^(trip-planner|lisping)/.test(name));
    const page = await open();
    await page.click('#rebuild');
    await expect.poll(leftovers, WAIT).not.toEqual([]);
    await page.close();
    process.kill(-server.pid!, 'SIGINT');
    await once(server, 'close');
    expect(leftovers()).toEqual([]);
  });
});
