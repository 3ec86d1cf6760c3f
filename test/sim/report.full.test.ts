// The HTML report in a real Chromium: a large simulation, a replay, and what lower tests cover too.
import { readFileSync, statSync } from 'node:fs';
import { launchChromium } from '../support/chromium.ts';
import type { Page } from 'playwright-core';
import { describe, expect, onTestFinished, test } from 'vitest';
import { WORD_COUNT } from '../support/jobs.ts';
import { useSandbox } from '../support/lisping.ts';
import { readReport } from '../support/run-report.ts';
import { colorCount, openReport, painted, press } from './support/report-page.ts';

const sandbox = useSandbox({ 'count.ts': WORD_COUNT, 'in/a.txt': 'a b c\n'.repeat(200) });
const sim = (flags: string) => sandbox.lisping('sim', ...flags.split(' '));

test(
  'a report stays small and draws a bounded number of shapes with 100,000 events',
  { tags: 'needs-chromium' },
  async () => {
    const browser = await launchChromium();
    onTestFinished(() => browser.close());
    const open = (name: string): Promise<Page> => openReport(browser, sandbox.file(name));
    await sim('--replicas 12 --fail-rate 0.4 --seed see --report small.html');
    const { stdout } = await sim(
      '--replicas 800 --fail-rate 0.2 --seed 1 --json --report big.html',
    );
    const { events } = JSON.parse(stdout);
    expect(events).toBeGreaterThan(100_000);
    expect(statSync(sandbox.file('big.html')).size).toBeLessThan(events * 100);
    const small = await drawCalls(await open('small.html'));
    const page = await open('big.html');
    expect(await colorCount(page)).toBeGreaterThan(8);
    for (const [key, calls] of await drawCalls(page)) {
      expect(calls, `draw calls after ${key}`).toBeLessThan(4 * (small.get(key) ?? 0));
    }
  },
);

test.each([
  ['--fail-rate 0.5 --schedules 8', () => 'fail rate 0.5'],
  ['--faults swarm --schedules 20', (headline: string) => `${Number.parseInt(headline)} faults`],
])(
  'the replay of the slowest schedule has the same ratio and the same faults, with %s',
  { tags: 'needs-chromium' },
  async (faults, faultFact) => {
    const browser = await launchChromium();
    onTestFinished(() => browser.close());
    const flags = `--input in --replicas 3 ${faults} --seed 3 --report all.html --json`;
    const { replay } = JSON.parse((await sim(`count.ts ${flags}`)).stdout);
    const { stdout } = await sandbox.lisping('replay', replay, 'count.ts', '--report', 'one.html');
    const [, time, ratio, base] = /([\d.]+ s) \(([\d.]+×)\) \| ([\d.]+ s)/.exec(stdout) ?? [];
    const page = await openReport(browser, sandbox.file('all.html'), '#v=summary');
    expect(await page.innerText('.job-times .legend')).toContain(
      `in the Timeline: ${time} (${ratio} its ${base} without faults)`,
    );
    const { facts, headline = '' } = readReport(sandbox.file('one.html'));
    expect(facts).toContain(faultFact(headline));
    expect(await page.innerText('.headline')).toContain(
      `In the Timeline, ${headline.split(',')[0]}.`,
    );
  },
);

describe('the events of a run with crashes', { tags: 'needs-chromium' }, () => {
  async function open(hash: string): Promise<Page> {
    await sim('--replicas 12 --fail-rate 0.4 --seed see --report see.html --trace see.ndjson');
    const browser = await launchChromium();
    onTestFinished(() => browser.close());
    return await openReport(browser, sandbox.file('see.html'), hash);
  }

  test('follows the state of one node', async () => {
    const page = await open('#e=0&n=replica-3');
    expect(await page.textContent('.node')).toContain('not started');
    const seen = new Set<string | null>();
    const missing = (): string[] =>
      ['registering', 'registered', 'mapping', 'lease expires', 'map output'].filter(
        (text) => ![...seen].join('\n').includes(text),
      );
    for (let i = 0; i < 60 && missing().length > 0; i++) {
      await press(page, 'j');
      seen.add(await page.textContent('.node dl'));
      expect(await page.textContent('.node h3')).toContain('replica-3');
    }
    expect(missing()).toEqual([]);
    await press(page, 'k');
    expect(seen).toContain(await page.textContent('.node dl'));
  });

  test('searches the trace and steps through the matches', async () => {
    const page = await open('#e=0');
    const lines = readFileSync(sandbox.file('see.ndjson'), 'utf8').split('\n');
    const matches = lines.flatMap((line, i) => (/map-7(?!\d)/.test(line) ? [i] : []));
    const search = async (query: string): Promise<void> => {
      await press(page, '/');
      await page.keyboard.insertText(query);
      await painted(page);
    };
    await search('map-7');
    expect(await page.textContent('.search output')).toBe(`${matches.length} found`);
    await press(page, 'Enter', 'n');
    expect(await page.evaluate('location.hash')).toContain(`e=${matches[1]}&`);
    expect(await page.locator('.rows [role=option]').count()).toBeGreaterThan(3);
    await search('no-such-thing');
    expect(await page.textContent('.rows')).toBe('No matches');
  });
});

/** Returns, for each navigation key, the most canvas calls that one key press caused. */
async function drawCalls(page: Page): Promise<Map<string, number>> {
  await page.evaluate(`(() => {
    const { prototype } = CanvasRenderingContext2D;
    for (const name of ['fillRect', 'strokeRect', 'lineTo', 'arc', 'fillText', 'fill', 'stroke']) {
      const draw = prototype[name];
      prototype[name] = function (...args) {
        window.calls++;
        return draw.apply(this, args);
      };
    }
  })()`);
  const most = new Map<string, number>();
  for (const key of ['ArrowRight', 'j', '+', '-', '0', 'End', 'Home']) {
    for (let i = 0; i < 2; i++) {
      await page.evaluate('window.calls = 0');
      await press(page, key);
      most.set(key, Math.max(most.get(key) ?? 0, await page.evaluate<number>('window.calls')));
    }
  }
  return most;
}
