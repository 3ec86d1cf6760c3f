// --trace and --report may overwrite only an earlier trace or report.
import { mkdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { WORD_COUNT } from '../support/jobs.ts';
import { parseJson, useSandbox } from '../support/lisping.ts';

const FILES = {
  'keep.txt': 'a\nb\n',
  'word-count.ts': WORD_COUNT,
  'notes.md': 'mine\n',
  'events.txt': '{"at":0}\n',
} as const;

const sandbox = useSandbox(FILES);

const sim = (trace: string, ...inputs: string[]) => {
  const words = `sim word-count.ts --replicas 3 --seed 1 --json --trace ${trace}`.split(' ');
  return sandbox.lisping(...words, ...inputs.flatMap((input) => ['--input', input]));
};

describe('--trace and --report', () => {
  it.each(['keep.txt', './word-count.ts', 'notes.md', 'events.txt'])(
    'do not overwrite %s',
    async (trace) => {
      const result = await sim(trace, 'keep.txt', 'events.txt');
      expect(result.code).toBe(2);
      expect(parseJson(result)).toMatchObject({ error: { code: 'LISPING_E_FILE' } });
      for (const [name, content] of Object.entries(FILES)) {
        expect(readFileSync(sandbox.file(name), 'utf8')).toBe(content);
      }
    },
  );

  it.each(['t.json', 't.html'])('do not overwrite %s, written by the other flag', async (name) => {
    const flag = name === 't.json' ? '--report' : '--trace';
    const args = ['sim', 'word-count.ts', '--input', 'keep.txt', '--replicas', '3', '--seed', '1'];
    const watched = name === 't.json' ? ['--trace', name] : ['--report', name];
    expect((await sandbox.lisping(...args, ...watched)).code).toBe(0);
    const before = readFileSync(sandbox.file(name), 'utf8');
    expect((await sandbox.lisping(...args, flag, name)).code).toBe(2);
    expect(readFileSync(sandbox.file(name), 'utf8')).toBe(before);
    expect((await sandbox.lisping(...args, ...watched)).code).toBe(0);
  });

  it('cannot point to the same file', async () => {
    const args = ['sim', '--trace', 'x.html', '--report', './x.html', '--json'];
    const result = await sandbox.lisping(...args);
    expect(result.code).toBe(2);
    expect(parseJson(result)).toMatchObject({ error: { code: 'LISPING_E_USAGE' } });
  });

  it.each(['--trace', '--report'])('%s rejects "-"', async (flag) => {
    const result = await sandbox.lisping('sim', '--replicas', '3', flag, '-');
    expect(result.code).toBe(2);
    expect(result.stderr).toContain(`${flag} cannot write to stdout`);
    expect(sandbox.listFiles()).not.toContain('-');
  });

  it('fail before the simulation if the directory does not exist', async () => {
    const result = await sandbox.lisping('sim', '--report', 'no/such/directory/r.html', '--json');
    expect(result.code).toBe(2);
    expect(parseJson(result)).toMatchObject({
      error: { code: 'LISPING_E_FILE', message: expect.stringContaining('no/such/directory') },
    });
    expect(sandbox.listFiles().filter((name) => name.endsWith('.partial'))).toEqual([]);
  });

  // A symlink loop is inaccessible even to root, unlike a directory without permissions.
  it.each(['--report', '--trace'])('%s fails on an inaccessible path', async (flag) => {
    symlinkSync('itself', sandbox.file('itself'));
    const result = await sandbox.lisping('sim', '--replicas', '3', flag, 'itself', '--json');
    rmSync(sandbox.file('itself'));
    expect(result.code).toBe(2);
    expect(parseJson(result)).toMatchObject({
      error: {
        code: 'LISPING_E_FILE',
        message: expect.stringMatching(/^Cannot write the (trace|report) itself/),
      },
    });
  });

  it('report a directory in the place of the temporary file', async () => {
    mkdirSync(sandbox.file('dir.html.partial'));
    const result = await sandbox.lisping(
      'sim',
      '--replicas',
      '3',
      '--report',
      'dir.html',
      '--json',
    );
    expect(result.code).toBe(2);
    expect(parseJson(result)).toMatchObject({
      error: { code: 'LISPING_E_FILE', message: expect.stringContaining('EISDIR') },
    });
  });

  it('replace the trace of an earlier run', async () => {
    const first = await sim('t.ndjson', 'keep.txt');
    const again = await sim('t.ndjson', 'keep.txt');
    expect([first.code, again.code]).toEqual([0, 0]);
  });
});
