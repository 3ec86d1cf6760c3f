/**
 * Where the time of a schedule of the reference workload goes, once V8 has compiled it: own time by V8's sampling profile,
 * which gives what is inlined to the function it is inlined into.
 *
 *     npm run -s bench:profile -- [schedules]
 */
import { Session } from 'node:inspector/promises';
import type { Runtime } from 'node:inspector';
import { cpus } from 'node:os';
import { basename } from 'node:path';
import { run } from './reference.ts';

/** The first that fits names the part that a file belongs to. */
const PARTS: readonly (readonly [RegExp, string])[] = [
  [/\/checkers\//, 'checkers'],
  [/\/core\/dist\/protocol\//, 'the protocol'],
  [/\/(core|formats)\/|\/(oracle|reference)\b|node:vm/, 'user code and oracle'],
  [/\/sim\//, 'world: queue, network, hosts, hash'],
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
  'parts',
  Infinity,
  ({ url }) => PARTS.find(([path]) => path.test(url))?.[1] ?? 'Node and the collector',
);
print(
  'the dearest functions',
  FUNCTIONS_SHOWN,
  ({ functionName, url }) => `${functionName} ${basename(url)}`,
);
