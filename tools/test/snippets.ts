// Turns the fenced blocks of a page into tests. See markdown.ts for the kinds of block.
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { ROOT } from '@lisping/test-support/cli';
import { blocksIn, type Block } from './markdown.ts';
import { isShownBy } from './output-pattern.ts';

export interface PageOptions {
  /** The first working directory, and the base of `file=` paths. */
  readonly home: string;
  /** Overrides variables of this process. */
  readonly env: Readonly<Record<string, string>>;
  /** Adapts a block's text to this machine, for example by replacing a port. */
  readonly adapt?: (text: string) => string;
}

/** REWRITE=1 updates the output blocks, except those with an ellipsis. */
const isRewriting = process.env['REWRITE'] === '1';

/** The commands allowed in `checkout` blocks. They are not executed, so this catches typos. */
const checkoutCommands =
  /^(git clone URL lisping && cd lisping|npm install --allow-git=root git\+URL|npm config set allow-git=root --location=project|npm (start|cit)|npm run -s [a-z:]+( -- .*)?|npm install --global --ignore-scripts "\$\(npm run -s pack\)"|lisping init \S+)( *#.*)?$/;

/** Makes the shell report its final directory on descriptor 3. */
const REPORT_DIRECTORY = "trap 'pwd >&3' EXIT\n";

/** Returns a `PATH` that starts with `bin` and the running Node. */
export function searchPath(bin: string): string {
  return [bin, dirname(process.execPath), process.env['PATH'] ?? ''].join(delimiter);
}

/** Defines one test per block of the page at `path`, which is relative to the repository. */
export function testPage(path: string, options: PageOptions): void {
  const { home, adapt = (text) => text } = options;
  const env = { ...process.env, NO_COLOR: '1', LC_ALL: 'C', ...options.env };
  /** `cd` carries over between blocks. */
  let cwd = home;
  /** What the last command printed: its stdout, followed by its stderr if it failed. */
  let printed = 'nothing was executed before this';
  /** The file to which the last command prints, if it still runs. */
  let log: string | null = null;
  const stops: (() => Promise<unknown>)[] = [];
  afterAll(() => Promise.all(stops.map((stop) => stop())));

  function execute(commands: string, exit: number): void {
    const { status, stdout, stderr, output } = spawnSync(
      'sh',
      ['-e', '-c', `${REPORT_DIRECTORY}${commands}`],
      { cwd, env, encoding: 'utf8', stdio: ['pipe', 'pipe', 'pipe', 'pipe'] },
    );
    cwd = output[3]?.trim() || home;
    printed = status === 0 && exit === 0 ? stdout : `${stdout}${stderr}`;
    log = null;
    expect(status, printed).toBe(exit);
  }

  function start(command: string): void {
    // A pipe could fill up while a later block keeps this thread from reading it.
    log = join(home, `background-${stops.length}.log`);
    const file = openSync(log, 'w');
    const child = spawn('sh', ['-c', `exec ${command}`], {
      cwd,
      env,
      stdio: ['ignore', file, file],
    });
    closeSync(file);
    const exited = once(child, 'exit');
    stops.push(() => {
      child.kill();
      return exited;
    });
  }

  async function compare(expected: string): Promise<void> {
    const file = log;
    if (file !== null) {
      const read = (): string => readFileSync(file, 'utf8');
      await expect
        .poll(read, { timeout: 120_000 })
        .toSatisfy((text: string) => isShownBy(expected, text));
    } else if (!isShownBy(expected, printed)) {
      if (isRewriting && !expected.includes('…')) rewrite(path, expected, printed);
      else expect(printed).toBe(expected);
    }
  }

  const blocks = blocksIn(join(ROOT, path)).filter(isExecutable);
  test.each(blocks)('line $line: $language', async (block) => {
    const { language, info } = block;
    const text = adapt(block.text);
    const file = info.get('file');
    if (file !== undefined) {
      mkdirSync(dirname(join(home, file)), { recursive: true });
      writeFileSync(join(home, file), text);
    } else if (language === 'sh' && info.has('checkout')) {
      for (const line of text.trim().split('\n')) expect(line).toMatch(checkoutCommands);
    } else if (language === 'sh' && info.has('background')) {
      start(text);
    } else if (language === 'sh') {
      execute(text, Number(info.get('exit') ?? 0));
    } else if (info.has('output')) {
      await compare(text);
    } else {
      expect(language, 'a code block must be executable, or be marked as a fragment').toBe('text');
    }
  });
}

/** Returns false for a fragment, and for a block that needs Hadoop. */
export function isExecutable({ info }: Block): boolean {
  return !info.has('hadoop') && !info.has('fragment');
}

function rewrite(path: string, before: string, after: string): void {
  const page = readFileSync(join(ROOT, path), 'utf8');
  const open = '```text output\n';
  const lines = after.split('\n').map((line) => line.trimEnd());
  writeFileSync(
    join(ROOT, path),
    page.replace(open + before, () => open + lines.join('\n')),
  );
}
