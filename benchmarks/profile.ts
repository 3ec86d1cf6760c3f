/**
 * Profiles the simulator on the reference workload after warm-up. It prints self time from V8's
 * sampling profiler, which attributes inlined code to the caller.
 *
 *     npm run -s bench -- profile [schedules]
 */
import { Session } from 'node:inspector/promises';
import type { Runtime } from 'node:inspector';
import { cpus } from 'node:os';
import { basename } from 'node:path';
import { run } from './reference.ts';

/** A file belongs to the first component whose pattern matches. */
const PARTS: readonly (readonly [RegExp, string])[] = [
  [/\/checkers\//, 'checkers'],
  [/\/core\/src\/protocol\//, 'protocol'],
  [/\/core\/|\/(oracle|reference)\b|node:vm/, 'user code and oracle'],
  [/\/sim\//, 'kernel and hosts'],
];

const FAIL_RATE = 0.1;
const WARMING = 200;
const FUNCTIONS_SHOWN = 8;

const schedules = Number(process.argv[2] ?? 600);
run(WARMING, FAIL_RATE, 'warm');
const session = new Session();
session.connect();
await session.post('Profiler.enable');
await session.post('Profiler.start');
run(schedules, FAIL_RATE, 'profile');
const { profile } = await session.post('Profiler.stop');

function print(title: string, most: number, nameOf: (frame: Runtime.CallFrame) => string): void {
  const hits = new Map<string, number>();
  for (const { callFrame, hitCount = 0 } of profile.nodes) {
    const name = nameOf(callFrame);
    hits.set(name, (hits.get(name) ?? 0) + hitCount);
  }
  const all = [...hits.values()].reduce((sum, count) => sum + count, 0);
  console.log(`\n${title}`);
  for (const [name, count] of [...hits].sort((a, b) => b[1] - a[1]).slice(0, most)) {
    console.log(`${((100 * count) / all).toFixed(1).padStart(6)} %  ${name}`);
  }
}

console.log(`${process.version}, ${cpus()[0]?.model ?? 'unknown'}, ${schedules} schedules`);
print(
  'components',
  Infinity,
  ({ url }) => PARTS.find(([path]) => path.test(url))?.[1] ?? 'Node and garbage collection',
);
print(
  'hottest functions',
  FUNCTIONS_SHOWN,
  ({ functionName, url }) => `${functionName} ${basename(url)}`,
);
