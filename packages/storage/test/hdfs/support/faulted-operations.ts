// Runs seeded random operations with injected faults, and compares each reported result with what
// HDFS really contains. An operation may fail, but it must never report a wrong result.
import { errorCode } from '@lisping/core';
import type { Hdfs } from '../../../src/hdfs/client/hdfs.ts';
import type { Fault, PlannedFault, Side } from './fault.ts';
import { collect, pseudorandomBytes, type Fixture } from './fixture.ts';

/** Counts of the outcomes, and a description of each wrong result. */
export interface Stats {
  succeeded: number;
  failed: number;
  readonly corruptions: string[];
}

interface Lane {
  readonly fixture: Fixture;
  readonly hdfs: Hdfs;
  /** A client with long timeouts, for setting up each operation. */
  readonly setupClient: Hdfs;
  readonly draw: (below: number) => number;
  readonly stats: Stats;
}

const SIZES = [0, 1, 4096, 70_000, 300_000];
const content = (size: number): Buffer => pseudorandomBytes(size, `content ${size}`);

/** Runs `count` operations in sequence, in the fixture's directory. */
export async function runFaultedOperations(
  fixture: Fixture,
  { count, seed }: { readonly count: number; readonly seed: number },
): Promise<Stats> {
  const hdfs = await fixture.open({
    retry: {
      responseTimeoutMs: 1500,
      idleTimeoutMs: 300,
      backoffMs: 5,
      maxBackoffMs: 50,
      unavailableTimeoutMs: 1000,
      maxAttempts: 4,
    },
  });
  const stats: Stats = { succeeded: 0, failed: 0, corruptions: [] };
  const setupClient = await fixture.open();
  const lane = { fixture, hdfs, setupClient, stats, draw: drawsOf(seed) };
  for (const size of SIZES) {
    await setupClient.create(`${fixture.dir}/size-${size}`, content(size), { blockSize: 65_536 });
  }
  for (let i = 0; i < count; i++) await once(lane, i);
  const left = (await fixture.oracle.names(fixture.dir)).filter((name) => name.startsWith('.'));
  verify(lane, left.length === 0, `temporary files left: ${left.join(' ')}`);
  return stats;
}

/** A mulberry32 generator of integers below a bound. */
function drawsOf(seed: number): (below: number) => number {
  let state = seed >>> 0;
  return (below) => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) % below;
  };
}

async function once(lane: Lane, index: number): Promise<void> {
  const kind = lane.draw(100);
  if (kind < 80) await readOne(lane);
  else if (kind < 86) await createOne(lane, index);
  else if (kind < 93) await replaceOne(lane, index);
  else if (kind < 97) await renameOne(lane, index);
  else await listOne(lane);
  lane.fixture.proxy.clear();
}

function plan({ fixture, draw }: Lane, places: readonly (readonly [Side, string])[]): void {
  const faults: PlannedFault[] = [];
  for (let i = 0; i <= draw(3); i++) {
    const [side, op] = places[draw(places.length)] ?? ['nameNode', 'OPEN'];
    faults.push({ side, op, fault: drawFault(draw, side, op) });
  }
  fixture.proxy.plan(...faults);
}

function drawFault(draw: (below: number) => number, side: Side, op: string): Fault {
  const afterBytes = draw(4) === 0 ? 0 : draw(120_000);
  const exceptions = ['StandbyException', 'RetriableException', 'SafeModeException'];
  const faults: Fault[] = [
    { kind: 'reset' },
    { kind: 'response-lost' },
    { kind: 'error-500' },
    { kind: 'garbage' },
    { kind: 'page' },
    { kind: 'cut', afterBytes },
    { kind: 'closed', afterBytes },
    { kind: 'closed-without-length', afterBytes },
    { kind: 'short-length', afterBytes },
    { kind: 'too-long', moreBytes: 1 + draw(9) },
    { kind: 'exception', exception: exceptions[draw(3)] ?? 'StandbyException' },
  ];
  const isData = op === 'OPEN' || op === 'CREATE';
  if (side === 'nameNode' && isData) faults.push({ kind: 'dead-redirect' });
  if (side === 'dataNode' && op !== 'OPEN') faults.push({ kind: 'upload-cut', afterBytes });
  if (op === 'CREATE') faults.push({ kind: 'late' });
  // These faults cost a timeout each, so they are rarer.
  if (draw(20) === 0) return draw(2) === 0 ? { kind: 'silence' } : { kind: 'stall', afterBytes };
  return faults[draw(faults.length)] ?? { kind: 'reset' };
}

/** Returns true if the operation reports success, false for failure, and null for indeterminate. */
async function attempt(lane: Lane, action: () => Promise<unknown>): Promise<boolean | null> {
  try {
    await action();
    lane.stats.succeeded++;
    return true;
  } catch (error) {
    lane.stats.failed++;
    const code = errorCode(error);
    if (typeof code !== 'string' || !code.startsWith('LISPING_E_')) {
      lane.stats.corruptions.push(`not a LispingError: ${String(error)}`);
    }
    return code === 'LISPING_E_HDFS_OUTCOME_UNKNOWN' ? null : false;
  }
}

function verify({ stats }: Lane, isTrue: boolean, what: string): void {
  if (!isTrue) stats.corruptions.push(what);
}

async function readOne(lane: Lane): Promise<void> {
  const size = SIZES[lane.draw(SIZES.length)] ?? 0;
  const offset = lane.draw(2) === 0 ? 0 : lane.draw(size + 1);
  const length = lane.draw(2) === 0 ? size : lane.draw(size + 1);
  plan(lane, [
    ['dataNode', 'OPEN'],
    ['dataNode', 'OPEN'],
    ['nameNode', 'OPEN'],
    ['nameNode', 'GETFILESTATUS'],
  ]);
  let got: Buffer = Buffer.of();
  const isDone = await attempt(lane, async () => {
    got = await collect(lane.hdfs.open(`${lane.fixture.dir}/size-${size}`, { offset, length }));
  });
  const wanted = content(size).subarray(offset, offset + length);
  if (isDone === true) verify(lane, wanted.equals(got), `read ${offset}+${length} of ${size}`);
}

const WRITE_PLACES = [
  ['dataNode', 'CREATE'],
  ['dataNode', 'CREATE'],
  ['nameNode', 'CREATE'],
  ['nameNode', 'GETFILESTATUS'],
  ['nameNode', 'RENAME'],
] as const;

/** Delivers delayed requests, so that the operation can have no further effect. */
async function settled({ fixture }: Lane): Promise<void> {
  fixture.proxy.clear();
  await fixture.proxy.deliverLate();
}

async function createOne(lane: Lane, index: number): Promise<void> {
  const path = `${lane.fixture.dir}/new-${index}`;
  const bytes = pseudorandomBytes(lane.draw(150_000), `new ${index}`);
  plan(lane, WRITE_PLACES);
  const isDone = await attempt(lane, async () => await lane.hdfs.create(path, bytes));
  await settled(lane);
  const found = await lane.fixture.oracle.read(path);
  if (isDone === true) verify(lane, found?.equals(bytes) === true, `created ${path}`);
  else verify(lane, found === null || (isDone === null && found.equals(bytes)), `failed ${path}`);
}

async function replaceOne(lane: Lane, index: number): Promise<void> {
  const path = `${lane.fixture.dir}/replaced`;
  const before = pseudorandomBytes(1000, 'before');
  const after = pseudorandomBytes(lane.draw(150_000), `after ${index}`);
  await lane.setupClient.create(path, before, { overwrite: true });
  plan(lane, WRITE_PLACES);
  const isDone = await attempt(
    lane,
    async () => await lane.hdfs.create(path, after, { overwrite: true }),
  );
  await settled(lane);
  const found = (await lane.fixture.oracle.read(path)) ?? Buffer.of();
  const [isOld, isNew] = [found.equals(before), found.equals(after)];
  if (isDone === true) verify(lane, isNew, `replaced ${index}`);
  else verify(lane, isOld || (isDone === null && isNew), `not replaced ${index}`);
}

async function renameOne(lane: Lane, index: number): Promise<void> {
  const [from, to] = [`${lane.fixture.dir}/from-${index}`, `${lane.fixture.dir}/to-${index}`];
  const bytes = pseudorandomBytes(100, `renamed ${index}`);
  await lane.setupClient.create(from, bytes);
  plan(lane, [
    ['nameNode', 'RENAME'],
    ['nameNode', 'GETFILESTATUS'],
  ]);
  const isDone = await attempt(lane, async () => await lane.hdfs.rename(from, to));
  const { oracle } = lane.fixture;
  const [old, found] = [await oracle.read(from), await oracle.read(to)];
  if (isDone === true) verify(lane, old === null && found?.equals(bytes) === true, `renamed ${to}`);
  else verify(lane, (old ?? found)?.equals(bytes) === true, `lost by a rename: ${from}`);
}

async function listOne(lane: Lane): Promise<void> {
  const { dir, oracle } = lane.fixture;
  plan(lane, [['nameNode', 'LISTSTATUS_BATCH']]);
  let names: string[] = [];
  const isDone = await attempt(lane, async () => {
    names = (await lane.hdfs.list(dir)).map(({ path }) => path.slice(dir.length + 1));
  });
  lane.fixture.proxy.clear();
  if (isDone !== true) return;
  verify(lane, names.join(' ') === (await oracle.names(dir)).join(' '), `list of ${dir}`);
}
