// Anyone can edit a replay id. It must not run code, reveal files or control the terminal.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { decodeReplayId, encodeReplayId, type ReplayRecord } from '@lisping/sim/engine';
import { beforeAll, expect, test } from 'vitest';
import { jobFile } from '../../support/jobs.ts';
import { BIN, useSandbox, parseJson } from '../../support/lisping.ts';

const THROWS = jobFile('map(line) { throw new Error(`bad ${line}`); },');
const ODD_NAME = "-it's a $(job).ts";
const sandbox = useSandbox({
  'throws.ts': THROWS,
  [ODD_NAME]: THROWS,
  'script.mjs': "import fs from 'node:fs'; fs.writeFileSync('marker', '');",
  'variables.ts': jobFile('map() { throw new Error(`color ${process.env.COLOR}`); },'),
  'in.txt': 'a\n',
  secret: 'hunter2\n',
});

const SIM = ['--input=in.txt', '--replicas=1', '--seed=s', '--no-shrink'];
const WRONG_HASH = '0'.repeat(16);

let record: ReplayRecord;
beforeAll(async () => {
  const { replay } = parseJson(await sandbox.lisping('sim', 'throws.ts', ...SIM, '--json'));
  record = decodeReplayId(String(replay));
});

const edited = (changes: Partial<ReplayRecord>): string =>
  encodeReplayId({ ...record, ...changes });

async function errorOf(changes: Partial<ReplayRecord>, ...args: string[]): Promise<unknown> {
  return parseJson(await sandbox.lisping('replay', edited(changes), ...args, '--json'))['error'];
}

function embedded(path: string, text: string): ReplayRecord['inputs'] {
  const hash = createHash('sha256').update(text).digest('hex').slice(0, 16);
  return [{ path, hash, content: Buffer.from(text).toString('base64') }];
}

/**
 * Runs the `lisping replay` command in `text` with a shell, and returns the error that it reports.
 */
function runPrinted(text: string): unknown {
  const command = /lisping replay \S+ .*/.exec(text)?.[0];
  const script = `lisping() { "$NODE" "$BIN" "$@" --json; }; ${command}; true`;
  const env = { ...process.env, NODE: process.execPath, BIN, NODE_ENV: 'a b' };
  const json = execFileSync('sh', ['-c', script], { cwd: sandbox.path, env, encoding: 'utf8' });
  return (JSON.parse(json) as { error: unknown }).error;
}

test('the job that an id names is not loaded', async () => {
  const job = { path: 'script.mjs', hash: WRONG_HASH };
  expect(await errorOf({ job }, '--anyway', '--as-test=t.ts')).toMatchObject({
    code: 'LISPING_E_NO_JOB',
    hint: expect.stringMatching(
      /comes from the id[^]*\nlisping replay \S+ script\.mjs --anyway --as-test t\.ts$/,
    ),
  });
  expect(existsSync(sandbox.file('marker'))).toBe(false);
});

test('the command for a missing PROGRAM can be pasted into a shell', async () => {
  const { replay } = parseJson(await sandbox.lisping('sim', ...SIM, '--json', '--', ODD_NAME));
  const { stderr } = await sandbox.lisping('replay', String(replay));
  expect(runPrinted(stderr)).toMatchObject({ code: 'LISPING_E_JOB_THREW' });
});

test("the command after a failure has the job and the user's variables", async () => {
  const { stdout } = await sandbox.lisping('sim', ...SIM, '--env=NODE_ENV=a b', '--', ODD_NAME);
  expect(runPrinted(stdout)).toMatchObject({ code: 'LISPING_E_JOB_THREW' });
});

test('a variable comes from the user, and never from the id', async () => {
  const changes = { env: { COLOR: 'red', TZ: 'Asia/Tokyo' } };
  expect(await errorOf(changes, 'variables.ts', '--anyway')).toMatchObject({
    code: 'LISPING_E_USAGE',
    hint: 'Pass the same values again: `--env COLOR="${COLOR?}"`.',
  });
  expect(await errorOf(changes, 'variables.ts', '--anyway', '--env=COLOR=blue')).toMatchObject({
    message: expect.stringContaining('color blue'),
  });
});

test('no id, report or test holds the value of a variable', async () => {
  const flags = ['variables.ts', '--env=COLOR=hunter2', '--json'];
  const { replay } = parseJson(await sandbox.lisping('sim', ...flags, ...SIM, '--report=s.html'));
  const id = String(replay);
  expect(decodeReplayId(id).env).toEqual({ COLOR: '' });
  await sandbox.lisping('replay', id, ...flags, '--report=r.html', '--as-test=color.test.ts');
  await sandbox.lisping('run', ...flags, '--input=in.txt', '--output=out', '--report=run.html');
  for (const file of ['s.html', 'r.html', 'color.test.ts', 'run.html'])
    expect(readFileSync(sandbox.file(file), 'utf8').includes('hunter2'), file).toBe(false);
});

const SECRET = { path: 'secret', hash: WRONG_HASH };

test.each([
  ['--input=secret', { inputs: [SECRET] }],
  ['--file=table=secret', { files: { table: SECRET } }],
])('a file with unknown content is used only with %s', async (flag, changes) => {
  const args = ['throws.ts', '--anyway'];
  expect(await errorOf(changes, ...args)).toMatchObject({ code: 'LISPING_E_REPLAY_MISMATCH' });
  expect(await errorOf(changes, ...args, flag)).toMatchObject({ code: 'LISPING_E_JOB_THREW' });
});

test('a pipe that an id names is not opened', async () => {
  execFileSync('mkfifo', [sandbox.file('pipe')]);
  expect(
    await errorOf({ inputs: [{ path: 'pipe', hash: WRONG_HASH }] }, 'throws.ts'),
  ).toMatchObject({ code: 'LISPING_E_INPUT_MISSING' });
  // `--as-test` compares a large embedded input with the file of its name.
  const inputs = embedded('pipe', 'a'.repeat(70_000));
  await errorOf({ inputs }, 'throws.ts', '--anyway', '--as-test=large.test.ts');
  expect(readFileSync(sandbox.file('large.test.ts'), 'utf8')).toContain("name: 'pipe'");
});

test('text from an id stays data in a test', async () => {
  // In two pieces, or vitest would obey it in this file.
  const directive = ['@', 'vitest-environment evil'].join('');
  const text = `'"\`\\'); throw 1; // \${1} ${directive} \\`;
  const changes = { seed: text, parameters: { [text]: text }, inputs: embedded(text, text) };
  await errorOf(changes, 'throws.ts', '--anyway', '--as-test=text.test.js');
  const source = readFileSync(sandbox.file('text.test.js'), 'utf8');
  expect(source).not.toContain(directive);
  const stubs = `const test = (title, options, run) => run(), vi = { stubEnv() {} }, join = () => '';
    const expect = () => ({ toSurviveFaults: (options) => console.log(JSON.stringify(options)) });`;
  const input = stubs + source.replaceAll(/^import .*/gm, '');
  const json = execFileSync(process.execPath, ['--input-type=module'], { input, encoding: 'utf8' });
  expect(JSON.parse(json)).toMatchObject({
    seed: text,
    parameters: changes.parameters,
    input: { name: text, content: text },
  });
});

const HOSTILE = '\u001B[2J\u009B\r\nforged';

test.each<[string, Partial<ReplayRecord>, string[]?]>([
  ['job', { job: { path: HOSTILE, hash: WRONG_HASH } }, []],
  ['input', { inputs: [{ path: HOSTILE, hash: WRONG_HASH }] }],
  ['embedded input', { seed: HOSTILE, inputs: embedded(HOSTILE, HOSTILE) }],
  ['parameter', { job: null, parameters: { [HOSTILE]: HOSTILE } }, ['--anyway']],
  ['side file', { files: { table: { path: HOSTILE, hash: WRONG_HASH } } }],
  ['variable', { env: { [`NODE_${HOSTILE}`]: '' } }],
  ['fault', { generator: { kind: 'list', faults: [{ at: 0, kind: HOSTILE }] } }],
])(
  'a hostile %s cannot control the terminal',
  async (_, changes, args = ['throws.ts', '--anyway']) => {
    const { stdout, stderr } = await sandbox.lisping('replay', edited(changes), ...args);
    expect(stdout + stderr).toMatch(/forged| PROGRAM\n/);
    expect(stdout + stderr).not.toMatch(/(?!\n)\p{Cc}|^forged/mu);
  },
);

test.each([
  ['expands to more than 32 MiB', { seed: 'a'.repeat(2 ** 25) }],
  ['is corrupt at replicas', { replicas: 1e12 }],
  ['is corrupt at reduces', { reduces: 1e12 }],
  ['is corrupt at splitBytes', { splitBytes: 0 }],
])('rejects an id that %s', (message, changes) => {
  expect(() => decodeReplayId(edited(changes))).toThrow(message);
});
