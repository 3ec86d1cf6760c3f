// Writes reports with the built command and opens them in a real Chromium, as `file:` URLs. The
// tests share the reports, since a command costs more than a page.
import { readFileSync } from 'node:fs';
import type { JobTime } from '@lisping/sim/engine';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { launchChromium } from '../support/chromium.ts';
import { jobFile, WORD_COUNT } from '../support/jobs.ts';
import { createSandbox, type Sandbox } from '../support/lisping.ts';
import { colorCount, openReport, painted, press } from './support/report-page.ts';

const HOSTILE = `</script><script>window.hacked = 1</script><img src=x onerror="window.hacked = 2">`;

/** The output of its second pass depends on the order of values. Every schedule passes. */
const FIRST = jobFile('').replace(
  /export default[^]*/,
  `export default pipeline([
    job({
      name: 'count',
      map(line, emit, context) { context.counter('lines'); emit(line.repeat(9), 1); },
      reduce(key, values, emit) { emit(key, sum(values)); },
    }),
    job({
      name: 'first',
      map([line], emit) { emit('first', line); },
      reduce(key, [first], emit) { emit(key, first); },
    }),
  ]);`,
);

const THROWS = jobFile(`
  map(line, emit) { if (line.length > 5) throw new Error(${JSON.stringify(HOSTILE).replaceAll('</', '<\\/')} + line); },
  reduce(key, values, emit) { emit(key, 1); },`);

/** A join, a loop of three rounds, and a last pass that fails with `--param fail=yes`. */
const DATASET = `
import { lines, read, type JobContext } from 'lisping';
export default ({ parameter }: JobContext) => {
  const fails = parameter('fail', 'no') === 'yes';
  return read('left', lines())
    .semiJoin(read('right', lines()), (line) => line, (line) => line)
    .iterate((rows) => rows.distinct(), { times: 3 })
    .map((line) => (fails ? JSON.parse(line) : line))
    .aggregate((a) => ({ lines: a.count() }));
};`;

describe('the HTML report', { tags: 'needs-chromium' }, () => {
  let sandbox: Sandbox;
  let browser: Browser;
  /** What the terminal showed for failed.html. */
  let printed: string;
  /** What the terminal showed for passed.html. */
  let printedPassed: string;
  /** The job's times in swarm.html and in crashes.html. */
  let swarmTime: JobTime;
  let crashesTime: JobTime;

  const sim = (flags: string, ...more: string[]): ReturnType<Sandbox['lisping']> =>
    sandbox.lisping('sim', ...flags.split(' '), ...more);

  beforeAll(async () => {
    sandbox = createSandbox({
      'first.ts': FIRST,
      'throws.ts': THROWS,
      'count.ts': WORD_COUNT,
      'dataset.ts': DATASET,
      'tables/left.txt': 'a\na\nb\nc\n',
      'tables/right.txt': 'a\nb\nd\n',
      'in/a.txt': 'a b c\n'.repeat(200),
      'in/b.txt': `a b c\na b c\n${HOSTILE}\u200B\n`,
    });
    const input = '--input in --split-bytes 100 --reduces 3 --quiet';
    const dataset = 'dataset.ts --input tables';
    const schedules = '--replicas 3 --seed 3 --json --schedules';
    const run = (flags: string) => sandbox.lisping('run', ...`${dataset} ${flags}`.split(' '));
    const [failed, passed, swarm, crashes] = await Promise.all([
      sim(`first.ts ${input} --replicas 5 --seed 1 --report failed.html`),
      sim('--replicas 12 --fail-rate 0.4 --seed see --report passed.html --trace passed.ndjson'),
      sim(`${dataset} ${schedules} 4 --faults swarm --report swarm.html`),
      sim(`count.ts --input in ${schedules} 3 --fail-rate 0.5 --report crashes.html`),
      sim(`throws.ts ${input} --replicas 5 --report hostile.html --seed`, HOSTILE),
      sim(
        `count.ts --input in --replicas 2 --param typo=1 --report warned.html --seed`,
        'long-'.repeat(12),
      ),
      run('--output out --workers 2 --report real.html'),
      run('--output none --param fail=yes --report stopped.html'),
    ]);
    printed = failed.stdout;
    printedPassed = passed.stdout;
    swarmTime = JSON.parse(swarm.stdout).jobTime;
    crashesTime = JSON.parse(crashes.stdout).jobTime;
    browser = await launchChromium();
  }, 180_000);

  afterAll(async () => {
    await browser?.close();
    sandbox?.remove();
  });

  const open = (name: string, hash?: string): Promise<Page> =>
    openReport(browser, sandbox.file(name), hash);

  const traceLines = (): string[] =>
    readFileSync(sandbox.file('passed.ndjson'), 'utf8').trimEnd().split('\n');

  test('shows a real run without the controls of a simulation', async () => {
    const page = await open('real.html', '#r=0');
    expect(await page.textContent('header')).toMatch(/SUCCEEDED.*2 workers/s);
    expect(await page.locator('[role=tab]').allTextContents()).toEqual(['Timeline', 'Counters']);
    expect(await page.innerText('body')).not.toMatch(/seed|lease|check|fault|message/i);
    await page.getByRole('option', { name: 'map-0.0 started' }).click();
    await expect
      .poll(() => page.innerText('.details'))
      .toMatch(/committed.*tables\/\w+.txt from byte/s);
  });

  test('opens on the verdict, the diagram and the first fault, and lists every key event', async () => {
    const page = await open('passed.html');
    expect(await page.textContent('header')).toMatch(/PASSED.*word-count.*seed see.*12 replicas/s);
    expect(await page.textContent('.command')).toBe(
      'lisping sim --replicas 12 --fail-rate 0.4 --seed see',
    );
    expect(await colorCount(page)).toBeGreaterThan(8);
    expect(await page.innerText('.headline')).toMatch(/^\d+ crashes cost .* without faults\.$/);
    expect(await page.textContent('.description')).toContain('crash');
    await press(page, '3');
    const events = await page.locator('.summary .events').first().locator('tr').allInnerTexts();
    expect(events.length).toBeGreaterThan(12);
    expect(events.join()).not.toContain('omitted');
    expect(await page.locator('.job-times').count()).toBe(0);
    await press(page, '2', '1', 't', 't', '?', 'Escape', '+', '-', '0', 'f', 'F', 'n', 'b');
  });

  test('plots the job time of every schedule, and describes the one that is drawn', async () => {
    const page = await open('swarm.html', '#v=summary');
    const titles = await page.locator('.schedule title').allTextContents();
    const timed = titles.filter((title) => !title.endsWith('no output'));
    expect(titles).toHaveLength(4);
    expect(timed).toHaveLength(swarmTime.schedules);
    expect(timed.length).toBeLessThan(4);
    expect(timed.at(-1)).toContain(`: ${seconds(swarmTime.slowestMicroseconds)}`);
    expect(await page.innerText('.job-times .legend')).toContain(describeSlowest(swarmTime));
    const settings = await page.locator('.summary .settings li').allInnerTexts();
    expect(settings).not.toEqual([]);
    expect(await page.innerText('.headline .settings')).toContain(settings.join(', '));
    expect(await page.locator('line.fault-free').count()).toBe(0);
    const drawn = /slowest schedule \((\d+) /.exec(await page.innerText('header .facts'))?.[1];
    expect(timed.at(-1)).toContain(`Schedule ${drawn}:`);
    const marked = page.locator('.schedule', { hasText: `Schedule ${drawn}:` }).locator('svg');
    expect(await page.getAttribute('circle.drawn', 'cx')).toBe(await marked.getAttribute('x'));
    await page.setViewportSize({ width: 360, height: 800 });
    await painted(page);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360);
  });

  test('draws the time without faults as a line, if all schedules have the same settings', async () => {
    const page = await open('crashes.html', '#v=summary');
    const height = async (selector: string): Promise<number> =>
      100 - Number.parseFloat((await page.locator(selector).last().getAttribute('y2')) ?? '');
    expect((await height('.schedule .stem')) / (await height('line.fault-free'))).toBeCloseTo(
      crashesTime.slowestMicroseconds / crashesTime.faultFreeMicroseconds!,
    );
    expect(await page.innerText('.job-times .legend')).toContain(describeSlowest(crashesTime));
  });

  test('shows lanes in a low window, although the program has several passes', async () => {
    const page = await open('swarm.html', '#v=timeline');
    await page.setViewportSize({ width: 1366, height: 640 });
    await painted(page);
    expect((await page.locator('.diagram').boundingBox())?.height).toBeGreaterThan(320);
    expect(await page.innerText('header .facts')).not.toContain('×');
  });

  test('accounts for the faults and the losses of the headline in Losses', async () => {
    const page = await open('passed.html', '#v=losses');
    const headline = await page.innerText('.headline');
    const [crashes, attempts, outputs] = headline.match(/\d+/g)!.map(Number);
    const listed = await page.locator('.losses :is(tbody th, .harmless)').allInnerTexts();
    const replicas = listed.flatMap((text) => /^(\S+): crashes/.exec(text)?.[1] ?? []);
    expect(new Set(replicas).size).toBe(crashes);
    const blamed = page
      .locator('.losses tbody', { hasNotText: 'No fault explains' })
      .locator('.loss');
    expect(await blamed.filter({ hasNotText: 'output of' }).count()).toBe(attempts);
    expect(await blamed.filter({ hasText: 'output of' }).count()).toBe(outputs);
    await page.setViewportSize({ width: 390, height: 800 });
    const rerun = await page.locator('.loss td:last-child').first().boundingBox();
    expect(rerun!.x + rerun!.width).toBeLessThanOrEqual(390);
  });

  test('says under the pointer when the output of a bar was lost, and where it ran again', async () => {
    const page = await open('passed.html', '#v=timeline');
    // The first maps of all replicas run a tenth of the way into the diagram.
    const tips = await page.evaluate<string[]>(`(() => {
      const canvas = document.querySelector('.scroller canvas');
      const { left, top, width, height } = canvas.getBoundingClientRect();
      return Array.from({ length: height / 4 }, (_, step) => {
        const at = { clientX: left + width * 0.16, clientY: top + 4 * step };
        canvas.dispatchEvent(new PointerEvent('pointermove', at));
        return document.querySelector('.tip').textContent;
      });
    })()`);
    expect(tips.join('\n')).toMatch(
      /committed, took .*Output lost at [\d.]+ s\. .* Ran again as map-\S+ on replica-\d+\./,
    );
  });

  test('finds a restart and a rounded time, and keeps a later view over a reload', async () => {
    const page = await open('passed.html', '#q=restarts');
    expect(await page.innerText('.rows .what')).toBe('restarts: incarnation 2');
    const times: number[] = traceLines().map((line) => JSON.parse(line).at);
    const at = times.find((time, i) => time % 1000 > 500 && time - (times[i - 1] ?? time) > 1000)!;
    await page.fill('.search input', (at / 1e6).toFixed(3));
    await painted(page);
    await expect.poll(() => page.textContent('.moment')).toContain(`${(at / 1e6).toFixed(6)} s`);
    await page.getByLabel('tall lanes').check();
    await page.getByLabel('Events', { exact: true }).focus();
    await press(page, 'End');
    expect(await page.textContent('.moment')).not.toContain(`${(at / 1e6).toFixed(6)} s`);
    const selected = await page.textContent('.moment');
    await page.reload();
    await painted(page);
    expect(await page.textContent('.moment')).toBe(selected);
    expect(await page.getByLabel('tall lanes').isChecked()).toBe(true);
  });

  test('goes back through searches and tabs, to the same place in Losses', async () => {
    const page = await open('passed.html', '#v=losses');
    await page.setViewportSize({ width: 1280, height: 400 });
    const scrolled = `document.querySelector('.losses').scrollTop`;
    const link = page.locator('.loss a').last();
    await link.click();
    await painted(page);
    await page.fill('.search input', 'assign');
    await painted(page);
    await page.click('[role=tab][data-tab=summary]');
    await painted(page);
    for (const hash of [/v=timeline.*q=assign/, /v=timeline(?!.*q=)/, /v=losses/]) {
      await page.goBack();
      await painted(page);
      expect(page.url()).toMatch(hash);
    }
    expect(await page.evaluate(scrolled)).toBeGreaterThan(0);
    expect(await page.innerText(':focus')).toBe(await link.innerText());
  });

  test('lists as many losses as the terminal counts, and the search finds them', async () => {
    const [maps = 0, reduces = 0] = ['Maps', 'Reduces'].map((label) =>
      Number(new RegExp(`${label} .* (\\d+) lost`).exec(printedPassed)?.[1] ?? 0),
    );
    const page = await open('passed.html', '#v=losses');
    const rows = await page.locator('.counted .loss').allInnerTexts();
    expect(rows).toHaveLength(maps + reduces);
    expect(rows.join('\n')).toMatch(/output of (map-\d+)\/.*\t\1\/\S+ on replica-\d+ at [\d.]+ s/);
    expect(await page.innerText('.totals')).toMatch(
      new RegExp(`counts as lost ${maps} maps? and ${reduces} reduces?, which crashes`),
    );
    expect(await page.innerText('.counted tbody th')).toMatch(/^replica-\d+: crashes/);
    await page.fill('.search input', 'has lost');
    await painted(page);
    expect(await page.textContent('.search output')).toBe(`${rows.length} found`);
    expect(await page.innerText('.rows')).toContain('has lost');
    await press(page, 'Enter');
    expect(await page.innerText('.description')).toContain('has lost');
  });

  test('follows a time with the keyboard, keeps a focus, and goes back', async () => {
    const page = await open('passed.html', '#v=losses');
    const replica = await page.innerText('.loss td:nth-child(3)');
    await press(page, 'Tab', 'Enter');
    expect(await page.textContent('.node h3')).toContain(`${replica} at`);
    expect(await page.textContent('.node dd')).toBe('down (incarnation 1)');
    expect(await page.getAttribute(':focus', 'aria-label')).toBe('Events');
    await page.focus('.filters button:nth-child(2)');
    await press(page, 'Enter');
    expect(await page.getAttribute(':focus', 'aria-pressed')).toBe('true');
    await page.goBack();
    await page.locator('.losses').waitFor();
  });

  test('shows the node of the next fault, and closes the help with Escape', async () => {
    const page = await open('crashes.html', '#e=0');
    for (let fault = 0; fault < 2; fault++) {
      await press(page, 'f');
      const [target] = (await page.innerText('.description')).trim().split(':');
      expect(await page.textContent('.node h3')).toContain(`${target} at`);
    }
    await press(page, '?');
    expect(await page.isVisible('dialog')).toBe(true);
    await press(page, 'Escape');
    expect(await page.isVisible('dialog')).toBe(false);
  });

  test('leaves the arrow keys to a picker and to a page of text', async () => {
    const page = await open('failed.html', '#v=timeline&r=0');
    await page.focus('nav select');
    await press(page, 'ArrowDown');
    expect(await page.evaluate('location.hash')).toContain('&r=1&');
    await page.setViewportSize({ width: 1280, height: 400 });
    await page.locator('nav select').blur();
    await press(page, '4', 'ArrowDown');
    const scrolled = `document.querySelector('.summary').scrollTop`;
    await expect.poll(() => page.evaluate(scrolled)).toBeGreaterThan(0);
  });

  test('finds the words of the list', async () => {
    const page = await open('crashes.html');
    const clipped = `[...document.querySelectorAll('.rows .what')].filter((e) => e.scrollHeight > e.clientHeight).length`;
    for (const word of ['begins', 'sends', 'receives']) {
      await page.fill('.search input', word);
      await painted(page);
      expect(await page.innerText('.rows .what')).toMatch(new RegExp(`^${word} `));
      expect(await page.evaluate(clipped)).toBe(0);
    }
  });

  test('steps through the events with the arrow keys', async () => {
    const { at, node } = JSON.parse(traceLines()[4000] ?? '');
    const page = await open('passed.html', '#e=3999&i=1');
    await press(page, 'ArrowRight');
    expect(await page.textContent('.moment')).toContain(`${(at / 1e6).toFixed(6)} s`);
    expect(await page.textContent('.description')).toMatch(new RegExp(`^${node} `));
    expect(await page.evaluate('location.hash')).toContain('e=4000');
  });

  test('hides internal events until asked, and says how many', async () => {
    const page = await open('passed.html');
    const listed = async (): Promise<number> =>
      Number(await page.locator('.rows [role=option]').first().getAttribute('aria-setsize'));
    const shown = await listed();
    const hidden = (traceLines().length - shown).toLocaleString('en-US');
    expect(await page.innerText('.rows')).not.toContain('journal');
    await press(page, 'ArrowRight');
    expect(await page.locator('.rows [aria-selected=true]').count()).toBe(1);
    await page.getByLabel(`show ${hidden} internal entries`).check();
    await painted(page);
    expect(await listed()).toBe(traceLines().length);
    expect(await page.innerText('.rows')).toContain('journal');
  });

  test.each([
    [
      'swarm.html',
      [
        /^1: semiJoin.*\n4 → 3 records\n[\dm. ]+s$/,
        /^2: distinct\n7 → 6 records\n[\dm. ]+s in 3 rounds$/,
        /^3: aggregate\n2 → 1 record\n/,
      ],
    ],
    [
      'real.html',
      [
        /^1: semiJoin.*\n[\d.]+s for \d operators\n[^]*read left\n/,
        /^2: distinct\n.* in 3 rounds\n[^]*distinct\n7 → 6 rows$/,
        /^3: aggregate\n[^]*\n2 → 1 row/,
      ],
    ],
  ])('%s starts with the graph of passes', async (name, texts) => {
    const page = await open(name);
    expect(await page.locator('.passes .data').allInnerTexts()).toEqual([
      'left',
      'right',
      'output',
    ]);
    const passes = page.locator('.passes button');
    expect(await passes.allInnerTexts()).toEqual(texts.map((text) => expect.stringMatching(text)));
    await passes.nth(1).click();
    await painted(page);
    expect(await page.innerText('.passes [aria-pressed=true] b')).toBe('2: distinct');
    expect(await page.getAttribute('.scroller canvas', 'aria-label')).toMatch(
      /^Pass 2 of 3: distinct \(round \d\)/,
    );
    await page.setViewportSize({ width: 360, height: 800 });
    await painted(page);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360);
  });

  test('explains a failure before the graph, which marks the pass', async () => {
    const page = await open('stopped.html');
    expect(await page.innerText('.evidence dd')).toBe('3 of 3: aggregate');
    expect(await page.isVisible('.passes')).toBe(false);
    await press(page, '2');
    expect(await page.innerText('.passes .failed b')).toBe('3: aggregate');
  });

  test("follows the system's theme until the user picks one", async () => {
    const page = await open('crashes.html');
    const backgrounds = async (): Promise<unknown[]> => {
      await painted(page);
      const body = await page.evaluate('getComputedStyle(document.body).backgroundColor');
      return [body, await cornerPixel(page)];
    };
    const dark = ['rgb(20, 24, 29)', '20,24,29'];
    await page.emulateMedia({ colorScheme: 'dark' });
    expect(await backgrounds()).toEqual(dark);
    await page.emulateMedia({ colorScheme: 'light' });
    expect(await backgrounds()).toEqual(['rgb(255, 255, 255)', '255,255,255']);
    await press(page, 't', 't');
    expect(await backgrounds()).toEqual(dark);
  });

  test('selects on click, and gives every control an accessible name', async () => {
    const page = await open('passed.html');
    const before = await page.evaluate('location.hash');
    await page.mouse.click(640, 520);
    await painted(page);
    expect(await page.evaluate('location.hash')).not.toBe(before);
    const unnamed = `[...document.querySelectorAll('button, input, select, canvas:not([aria-hidden]), [role]')]
      .filter((e) => !(e.ariaLabel || e.textContent.trim() || e.title || e.closest('label')?.textContent.trim()))
      .filter((e) => e.role !== 'option').length`;
    expect(await page.evaluate(unnamed)).toBe(0);
    expect(await page.getAttribute('.scroller canvas', 'aria-label')).toMatch(
      /trace entries on \d+ nodes/,
    );
  });

  test('fits a narrow window and prints in the light theme', async () => {
    const page = await open('crashes.html');
    for (const width of [360, 700, 1280]) {
      await page.setViewportSize({ width, height: 800 });
      await painted(page);
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(
        width,
      );
      expect(await colorCount(page)).toBeGreaterThan(8);
    }
    await page.emulateMedia({ colorScheme: 'dark', media: 'print' });
    await painted(page);
    expect(await page.textContent('.print-only')).toMatch(/Checks\d+ passed/);
    expect(await cornerPixel(page)).toBe('255,255,255');
  });

  test('shows and copies the whole command in the header, but abridges a replay id', async () => {
    const clipped = `[...document.querySelectorAll('header .command, header .command *')]
      .filter((e) => e.scrollWidth > e.clientWidth).map((e) => e.textContent)`;
    const page = await open('warned.html', '#v=timeline');
    for (const width of [390, 1440]) {
      await page.setViewportSize({ width, height: 800 });
      expect(await page.evaluate(clipped)).toEqual([]);
    }
    const top = async (selector: string): Promise<number> =>
      (await page.locator(selector).boundingBox())?.y ?? NaN;
    expect(await top('header .buttons')).toBeLessThan(await top('header .command'));

    await page.context().grantPermissions(['clipboard-write']);
    await page.evaluate(`new MutationObserver(([{ target }]) => (window.labels ??= []).push(target.textContent))
      .observe(document.querySelector('[title="Copy the command"]'), { childList: true })`);
    await page.getByTitle('Copy the command').click();

    const replay = await open('hostile.html', '#v=timeline');
    expect(await replay.evaluate(clipped)).toEqual([expect.stringMatching(/^r1\.\S+$/)]);
    // The button copies this text.
    expect(await replay.innerText('header .command')).toMatch(/^lisping replay r1\.\S+ throws.ts$/);
    await expect
      .poll(() => page.evaluate('window.labels'), { timeout: 20_000 })
      .toEqual(['Copied', 'Copy']);
  });

  test('explains a failure on its first screen, as the terminal does', async () => {
    const page = await open('failed.html');
    await page.setViewportSize({ width: 1280, height: 720 });
    const texts = (selector: string): Promise<string[]> => page.locator(selector).allInnerTexts();
    expect(await page.textContent('header')).toContain('FAILED');
    expect(await texts('.reason > *')).toEqual([
      'Output depends on the order of values',
      'LISPING_E_VALUE_ORDER',
    ]);
    expect(await texts('.evidence dd')).toEqual([
      '2 of 2: first',
      expect.stringMatching(/^first\.ts:12:/),
    ]);
    const position = expect.stringMatching(/^pass-1\/part-0000\d:\d$/);
    expect(await texts('.input th')).toEqual([position, position]);
    expect(await texts('.outputs th')).toEqual(['values in input order', 'values reversed']);
    expect(await texts('.differs td')).toEqual(
      expect.arrayContaining([expect.stringMatching(/^first\\t<\/script>.*\\u\{200b\}.*…$/)]),
    );
    expect(await texts('.differs mark')).toEqual(
      expect.arrayContaining([expect.stringMatching(/^a b c/)]),
    );
    expect(await page.textContent('.fix')).toContain('sort by that in reduce()');
    const [check = '', , rerun = ''] = await texts('.commands .command');
    expect(printed).toContain(`Check  ${check}\n`);
    expect(printed).toContain(`Rerun  ${rerun}\n`);
    const bottom = `document.querySelector('.problem').getBoundingClientRect().bottom`;
    expect(await page.evaluate(bottom)).toBeLessThan(720);

    await page.click('[role=tab][data-tab=summary]');
    const counts = /Checks {2}(1 failed.*)/.exec(printed)?.[1]?.replaceAll(' |', ',');
    expect(await page.textContent('.summary h2 small')).toBe(counts);
    expect(await page.innerText('.banner')).toContain('depends on the order of values');
  });

  test('shows the counters and partition sizes of each pass', async () => {
    const page = await open('failed.html', '#v=counters');
    const [first, second] = await page.locator('.counters article').allInnerTexts();
    expect(first).toMatch(/^Pass 1 of 2: count\n[^]*\nlines\t203\n[^]*\b202 records/);
    // The second pass has one key, so one of its three reduces gets everything.
    expect(second).toContain('the largest is 3.0× the mean');
    const widths = `[...document.querySelectorAll('.bar')].slice(3).map((bar) => bar.style.width).sort()`;
    expect(await page.evaluate(widths)).toEqual(['0%', '0%', '100%']);
  });

  test('opens on the warnings of a run that passed', async () => {
    const page = await open('warned.html');
    expect(await page.textContent('header')).toContain('PASSED1 warning');
    expect(await page.textContent('.warning .reason h2')).toBe('The job never read --param typo');
  });

  test('hides the message lines of more than ten replicas until asked', async () => {
    const toggle = 'input[name=messages]';
    expect(await (await open('failed.html', '#v=timeline')).isChecked(toggle)).toBe(true);
    const page = await open('passed.html');
    expect(await page.isChecked(toggle)).toBe(false);
    const before = await colorCount(page);
    await page.check(toggle);
    await painted(page);
    expect(await colorCount(page)).toBeGreaterThan(before);
  });

  test('locates an exception, and shows the minimized schedule next to the original', async () => {
    const page = await open('hostile.html');
    expect(await page.textContent('.evidence dd')).toMatch(/^throws\.ts:5:\d+$/);
    expect(await page.textContent('.input th')).toBe('in/b.txt:3');
    await press(page, '2');
    expect(await page.textContent('.description')).toBe('client job-completed failed');
    await press(page, '6');
    expect(await page.locator('.half > h2').allTextContents()).toEqual([
      expect.stringContaining('Minimal'),
      expect.stringContaining('Original'),
    ]);
    expect(await page.locator('.half canvas').count()).toBe(2);
    expect(await page.textContent('.half .command')).toMatch(/^lisping replay /);
  });

  test('describes the selected schedule in the header', async () => {
    const page = await open('hostile.html', '#v=timeline&r=0');
    const original = await page.textContent('header .facts');
    await page.selectOption('nav select', '1');
    await painted(page);
    const minimal = await page.textContent('header .facts');
    expect(original).toMatch(/ · 5 replicas · [^·]+ · [\d.]+ s simulated/);
    expect(minimal).toMatch(/ · [1-4] replicas? · \d+ faults? · [\d.]+ s simulated$/);
  });

  test('escapes text that comes from the user', async () => {
    const page = await open('hostile.html');
    await press(page, '2', '3', '4', '5', '6', '7', '1');
    expect(await page.textContent('header')).toContain(HOSTILE);
    expect(await page.textContent('.reason')).toContain(HOSTILE);
    expect(await page.evaluate('window.hacked')).toBeUndefined();
    expect(await page.locator('script').count()).toBe(2);
    expect(await page.locator('img').count()).toBe(0);
  });

  test('ignores an invalid URL fragment', async () => {
    const page = await open('crashes.html', '#e=99999999&n=none&z=9-3&v=x&q=%E0%A4%A&r=-1&s=..&&=');
    expect(await page.textContent('.moment')).toMatch(/trace entry [\d,]+ of [\d,]+/);
  });
});

function seconds(microseconds: number): string {
  return `${(microseconds / 1e6).toFixed(1)} s`;
}

function describeSlowest({
  slowestMicroseconds: time,
  slowestFaultFreeMicroseconds: base,
}: JobTime): string {
  return `${seconds(time)} (${(time / base!).toFixed(2)}× its ${seconds(base!)} without faults)`;
}

async function cornerPixel(page: Page): Promise<string> {
  const pixel = `document.querySelector('.scroller canvas').getContext('2d').getImageData(3, 3, 1, 1).data`;
  return await page.evaluate<string>(`[...${pixel}].slice(0, 3).join(',')`);
}
