// The HTML report of a large simulation, in a real Chromium.
import { statSync } from 'node:fs';
import { launchChromium } from '../support/chromium.ts';
import type { Page } from 'playwright-core';
import { expect, onTestFinished, test } from 'vitest';
import { useSandbox } from '../support/lisping.ts';
import { colorCount, openReport, press } from './support/report-page.ts';

const sandbox = useSandbox({});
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
