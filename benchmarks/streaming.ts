// Times the Hadoop Streaming mapper of a word count in a plain pipe, against `cat`, two
// hand-written Node mappers and a Python mapper. Lisping's input has Hadoop's offset prefixes,
// which its rate does not count. The hand-written baseline runs again before each candidate, to
// cancel machine noise.
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import { asOnlyPass, outlinePass } from '@lisping/core';
import { bundleForHadoop, planStreaming, PROGRAM_NAME, buildProgram } from '@lisping/hadoop-bridge';
import { bytes, job, sum } from 'lisping/job';
import { median } from './median.ts';

const MEGABYTES = Number(process.argv[2] ?? 32);
const ROUNDS = Number(process.argv[3] ?? 3);
const ONLY = process.argv[4] ?? ''; // Run only the candidates whose name contains this.

const jobOf = (put: string, combine = ''): string => `
import { bytes, emitRange, job, sum, type Emit } from 'lisping';
export default job({ input: bytes(), key: bytes(), ${combine}
  map(given, emit: Emit<Uint8Array, number>) {
    const { length } = given;
    for (let at = 0; at < length; at++) {
      if (given[at] === 0x20) continue;
      const start = at;
      do at++; while (at < length && given[at] !== 0x20);
      ${put};
    }
  },
  reduce(word, counts, emit) { emit(word, sum(counts)); } });
`;
const AS_RANGE = 'emitRange(emit, given, start, at, 1)';
const AS_OBJECT = 'emit(given.subarray(start, at), 1)';
const TEXT_JOB = `import { job, sum } from 'lisping';
export default job({
  map(line, emit) { for (const word of line.split(' ')) if (word) emit(word, 1); }, combine: sum,
  reduce(word, counts, emit) { emit(word, sum(counts)); } });
`;
/** Wraps a hand-written loop, which must leave an incomplete last word in `carried`. */
const byHandWith = (loop: string): string => `import { readSync, writeSync } from 'node:fs';
const input = new Uint8Array(1 << 18), out = new Uint8Array(1 << 20), SAFE = (1 << 20) - (1 << 19);
let used = 0, carried = new Uint8Array(0);
for (let got = readSync(0, input); got > 0; got = readSync(0, input)) {
  const bytes = new Uint8Array(carried.length + got);
  bytes.set(carried);
  bytes.set(input.subarray(0, got), carried.length);
${loop}}
writeSync(1, out, 0, used);
`;
const BY_HAND = byHandWith(`  let start = 0;
  for (let at = 0; at < bytes.length; at++) {
    if (bytes[at] !== 0x20 && bytes[at] !== 0x0a) continue;
    if (at > start) {
      for (let i = start; i < at; i++) out[used++] = bytes[i];
      out[used++] = 0x09; out[used++] = 0x31; out[used++] = 0x0a;
      if (used > SAFE) { writeSync(1, out, 0, used); used = 0; }
    }
    start = at + 1;
  }
  carried = bytes.slice(start);
`);
/** The same mapper after profiling: it copies each byte while scanning. */
const BY_HAND_TUNED = byHandWith(`  let end = bytes.length;
  while (end > 0 && bytes[end - 1] !== 0x20 && bytes[end - 1] !== 0x0a) end--;
  for (let at = 0; at < end; at++) {
    if (bytes[at] === 0x20 || bytes[at] === 0x0a) continue;
    do out[used++] = bytes[at++]; while (bytes[at] !== 0x20 && bytes[at] !== 0x0a);
    out[used++] = 0x09; out[used++] = 0x31; out[used++] = 0x0a;
    if (used > SAFE) { writeSync(1, out, 0, used); used = 0; }
  }
  carried = bytes.slice(end);
`);
const PYTHON = `import sys
for line in sys.stdin:
    for word in line.split():
        sys.stdout.write(word + '\\t1\\n')
`;

const scratch = mkdtempSync(join(tmpdir(), 'lisping-bench-'));
const jobApi = new URL('../packages/cli/src/job.ts', import.meta.url).href;

/** Writes deterministic lines from a skewed vocabulary of 20,000 words. */
function writeLines(): void {
  let state = 12_345;
  const draw = (n: number): number => {
    state = (Math.imul(state, 1_103_515_245) + 12_345) | 0;
    return Math.floor((n * (state >>> 8)) / 0x100_0000);
  };
  const letters = (n: number): string =>
    Array.from({ length: n }, () => String.fromCharCode(0x61 + draw(26))).join('');
  const words = Array.from({ length: 20_000 }, () => letters(2 + draw(1 + draw(12))));
  const [plain, numbered]: [string[], string[]] = [[], []];
  for (let offset = 0; offset < MEGABYTES * 1e6;) {
    const count = 5 + draw(10);
    const line = Array.from({ length: count }, () => words[draw(1 + draw(20_000))]).join(' ');
    plain.push(`${line}\n`);
    numbered.push(`${offset}\t${line}\n`);
    offset += line.length + 1;
  }
  writeFileSync(join(scratch, 'plain'), plain.join(''));
  writeFileSync(join(scratch, 'numbered'), numbered.join(''));
}

/** Bundles a job and returns the command that runs it as a mapper. */
async function child(name: string, source: string): Promise<string> {
  const directory = join(scratch, name);
  mkdirSync(directory);
  const file = join(directory, 'job.ts');
  writeFileSync(file, source);
  const { code } = await bundleForHadoop({ file, jobApi });
  const shape = job({ input: bytes(), key: bytes(), map() {}, combine: sum, reduce() {} });
  const { settings } = planStreaming({ outline: outlinePass(asOnlyPass(shape)), reduces: 4 });
  writeFileSync(join(directory, PROGRAM_NAME), buildProgram(code, settings));
  return `cd ${directory} && ${process.execPath} ${PROGRAM_NAME} map 2>/dev/null`;
}

/** The wall-clock time of a run, including start-up, and its CPU time. */
interface Run {
  readonly clockMs: number;
  readonly cpuMs: number;
}

function runOf(command: string, input: 'plain' | 'numbered'): Run {
  const begin = performance.now();
  const script = `cat ${join(scratch, input)} | { (${command}) > >(cat >/dev/null) || exit 1; times; }`;
  const { status, stdout } = spawnSync('bash', ['-c', script], { encoding: 'utf8' });
  if (status !== 0) throw new Error(`${command} ended with ${status}`);
  const clockMs = performance.now() - begin;
  const ofChildren = stdout.trimEnd().split('\n').at(-1) ?? ''; // such as 0m0.30s 0m0.04s
  const seconds = Array.from(
    ofChildren.matchAll(/(\d+)m([\d.]+)s/g),
    ([, m, s]) => Number(m) * 60 + Number(s),
  );
  return { clockMs, cpuMs: 1000 * seconds.reduce((a, b) => a + b, 0) };
}

try {
  writeLines();
  writeFileSync(join(scratch, 'hand.mjs'), BY_HAND);
  writeFileSync(join(scratch, 'tuned.mjs'), BY_HAND_TUNED);
  writeFileSync(join(scratch, 'map.py'), PYTHON);
  const byHand = (): Run => runOf(`${process.execPath} ${scratch}/hand.mjs`, 'plain');
  const all: [name: string, command: string, input: 'plain' | 'numbered'][] = [
    ['cat', 'cat', 'plain'],
    ['hand-written, tuned', `${process.execPath} ${scratch}/tuned.mjs`, 'plain'],
    ['child, bytes, emitRange', await child('range', jobOf(AS_RANGE)), 'numbered'],
    ['child, bytes, subarray', await child('object', jobOf(AS_OBJECT)), 'numbered'],
    [
      'child, bytes, emitRange, fold',
      await child('fold', jobOf(AS_RANGE, 'combine: sum,')),
      'numbered',
    ],
    ['child, strings, fold', await child('text', TEXT_JOB), 'numbered'],
    ['Python', `python3 ${scratch}/map.py`, 'plain'],
  ];
  const entries = all.filter(([name]) => name.includes(ONLY));
  const pairs = entries.map((): { hand: Run; run: Run }[] => []);
  for (let round = 0; round < ROUNDS; round++) {
    entries.forEach(([, command, input], i) =>
      pairs[i]!.push({ hand: byHand(), run: runOf(command, input) }),
    );
  }
  const say = (name: string, runs: readonly Run[], beside = ''): void => {
    const rate = (MEGABYTES * 1000) / median(runs.map(({ clockMs }) => clockMs));
    process.stdout.write(`${name.padEnd(30)} ${rate.toFixed(1).padStart(8)} MB/s${beside}\n`);
  };
  process.stdout.write(
    `streaming mapper, word count, ${MEGABYTES} MB, medians of ${ROUNDS} rounds\n` +
      `Node ${process.version}, ${cpus().length} × ${cpus()[0]?.model ?? 'unknown'}\n`,
  );
  const hands = pairs.flat().map(({ hand }) => hand);
  say('hand-written Node', hands);
  entries.forEach(([name], i) => {
    const share = (by: keyof Run): string =>
      median(pairs[i]!.map(({ hand, run }) => hand[by] / run[by])).toFixed(2);
    const runs = pairs[i]!.map(({ run }) => run);
    say(name, runs, `  ${share('clockMs')} × hand-written (${share('cpuMs')} × by CPU)`);
  });
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
