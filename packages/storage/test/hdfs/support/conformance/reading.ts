// Conformance cases for reads under faults: the client returns every byte or throws.
import { expect } from 'vitest';
import type { Fault, Side } from '../fault.ts';
import type { ConformanceCase } from './case.ts';
import { collect, pseudorandomBytes, retryConfigFor, type Fixture } from '../fixture.ts';

const BYTES = pseudorandomBytes(150_000, 'reading');

/** Creates a file and plans faults. Returns a function that reads the file. */
async function withFile(
  { open, dir, proxy }: Fixture,
  faults: readonly (readonly [Side, Fault])[],
  op = 'OPEN',
): Promise<() => Promise<Buffer>> {
  const writer = await open();
  await writer.create(`${dir}/f`, BYTES);
  const hdfs = await open({ retry: retryConfigFor(...faults.map(([, fault]) => fault)) });
  proxy.plan(...faults.map(([side, fault]) => ({ side, op, fault })));
  return async () => await collect(hdfs.open(`${dir}/f`));
}

/** A case in which the fault occurs once and the read must still succeed. */
function recoversFrom(what: string, side: Side, fault: Fault, op = 'OPEN'): ConformanceCase {
  return {
    name: `a read recovers from ${what}`,
    run: async (fixture) => {
      const read = await withFile(fixture, [[side, fault]], op);
      expect(BYTES.equals(await read())).toBe(true);
    },
  };
}

/** A case in which the fault occurs on every attempt and the read must fail with `code`. */
function failsOn(what: string, side: Side, fault: Fault, code: string): ConformanceCase {
  return {
    name: `a read fails if every attempt hits ${what}`,
    run: async (fixture) => {
      const read = await withFile(
        fixture,
        Array.from({ length: 100 }, () => [side, fault] as const),
      );
      await expect(read()).rejects.toMatchObject({ code });
    },
  };
}

const CUTS = [0, 1, 70_000, 149_999].flatMap((afterBytes) =>
  (['cut', 'closed', 'closed-without-length', 'short-length'] as const).map((kind) =>
    recoversFrom(`a body truncated at byte ${afterBytes} (${kind})`, 'dataNode', {
      kind,
      afterBytes,
    }),
  ),
);

export const READ_CASES: readonly ConformanceCase[] = [
  ...CUTS,
  recoversFrom('a body that stalls', 'dataNode', { kind: 'stall', afterBytes: 1000 }),
  recoversFrom('a body that is too long', 'dataNode', { kind: 'too-long', moreBytes: 7 }),
  recoversFrom('a login page instead of data', 'dataNode', { kind: 'page' }),
  recoversFrom('garbage from a DataNode', 'dataNode', { kind: 'garbage' }),
  recoversFrom('a DataNode that resets', 'dataNode', { kind: 'reset' }),
  recoversFrom('a DataNode that does not respond', 'dataNode', { kind: 'silence' }),
  recoversFrom('a DataNode that answers 500', 'dataNode', { kind: 'error-500' }),
  recoversFrom('a redirect to a dead DataNode', 'nameNode', { kind: 'dead-redirect' }),
  recoversFrom('garbage from a NameNode', 'nameNode', { kind: 'garbage' }),
  recoversFrom('a login page instead of a redirect', 'nameNode', { kind: 'page' }),
  recoversFrom('a NameNode that resets', 'nameNode', { kind: 'reset' }),
  recoversFrom('a NameNode that answers 500', 'nameNode', { kind: 'error-500' }),
  recoversFrom(
    'a truncated file status',
    'nameNode',
    { kind: 'closed-without-length', afterBytes: 40 },
    'GETFILESTATUS',
  ),
  recoversFrom(
    'a RetriableException',
    'nameNode',
    { kind: 'exception', exception: 'RetriableException' },
    'GETFILESTATUS',
  ),
  failsOn(
    'a body that ends early without a length',
    'dataNode',
    { kind: 'closed-without-length', afterBytes: 0 },
    'LISPING_E_HDFS_INTERRUPTED',
  ),
  failsOn('a login page', 'dataNode', { kind: 'page' }, 'LISPING_E_HDFS_BAD_RESPONSE'),
  failsOn('a dead DataNode', 'nameNode', { kind: 'dead-redirect' }, 'LISPING_E_NETWORK'),
  {
    name: 'keeps resuming a truncated body as long as it makes progress',
    run: async (fixture) => {
      const fault: Fault = { kind: 'cut', afterBytes: 10_000 };
      const read = await withFile(
        fixture,
        Array.from({ length: 14 }, () => ['dataNode', fault] as const),
      );
      expect(BYTES.equals(await read())).toBe(true);
    },
  },
  {
    name: 'fails if the file is replaced during a read',
    run: async (fixture) => {
      const { open, dir } = fixture;
      const hdfs = await open();
      await hdfs.create(`${dir}/f`, BYTES);
      const pieces: Uint8Array[] = [];
      const reading = async (): Promise<void> => {
        for await (const chunk of hdfs.open(`${dir}/f`)) {
          if (pieces.length === 0) {
            const other = pseudorandomBytes(BYTES.length, 'another file of this length');
            await hdfs.delete(`${dir}/f`);
            await hdfs.create(`${dir}/f`, other);
          }
          pieces.push(chunk);
        }
      };
      await expect(reading()).rejects.toMatchObject({ code: 'LISPING_E_INPUT_CHANGED' });
    },
  },
  {
    name: 'fails if the given status is stale',
    run: async ({ open, dir }) => {
      const hdfs = await open();
      const status = await hdfs.create(`${dir}/f`, BYTES);
      await hdfs.delete(`${dir}/f`);
      await hdfs.create(`${dir}/f`, pseudorandomBytes(200_000, 'longer'));
      await expect(collect(hdfs.open(`${dir}/f`, { status }))).rejects.toMatchObject({
        code: 'LISPING_E_INPUT_CHANGED',
      });
    },
  },
  {
    name: 'leaving the loop ends the download',
    run: async (fixture) => {
      await withFile(fixture, [['dataNode', { kind: 'stall', afterBytes: 70_000 }]]);
      const hdfs = await fixture.open(); // with the default idle timeout, which is two minutes
      for await (const _chunk of hdfs.open(`${fixture.dir}/f`)) break;
    },
  },
];
