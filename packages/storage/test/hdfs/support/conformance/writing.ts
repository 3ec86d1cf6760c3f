// Conformance cases for writes under faults: the whole file appears, or nothing does.
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import type { Fault, Side } from '../fault.ts';
import type { ConformanceCase } from './case.ts';
import { collect, pseudorandomBytes, retryConfigFor, type Fixture } from '../fixture.ts';

const BYTES = pseudorandomBytes(150_000, 'writing');
const LATE: Fault = { kind: 'late' };
const half = (kind: 'upload-cut'): Fault => ({ kind, afterBytes: 70_000 });

/** A case in which the fault occurs once. The write must succeed and leave no temporary files. */
function recoversFrom(what: string, side: Side, fault: Fault, op = 'CREATE'): ConformanceCase {
  return {
    name: `a write recovers from ${what}`,
    run: async ({ open, dir, proxy, oracle }) => {
      const hdfs = await open({ retry: retryConfigFor(fault) });
      proxy.plan({ side, op, fault });
      await hdfs.create(`${dir}/f`, BYTES);
      expect(BYTES.equals((await oracle.read(`${dir}/f`)) ?? Buffer.of())).toBe(true);
      expect(await oracle.names(dir)).toEqual(['f']);
    },
  };
}

/**
 * Creates a directory and a file with the umask 077, and returns their modes. With an ACL, the
 * group's digit is its mask.
 */
async function createPrivately({ open, dir }: Fixture): Promise<string[]> {
  const hdfs = await open({ umask: '077' });
  await hdfs.mkdirs(`${dir}/d`);
  await hdfs.create(`${dir}/d/f`, BYTES);
  await hdfs.mkdirs(`${dir}/staging`, '700');
  const statuses = await Promise.all(
    ['d', 'd/f', 'staging'].map((name) => hdfs.status(`${dir}/${name}`)),
  );
  return statuses.map(({ permission }) => permission);
}

export const WRITE_CASES: readonly ConformanceCase[] = [
  {
    name: 'applies the umask to new files and directories',
    run: async (fixture) => {
      expect(await createPrivately(fixture)).toEqual(['700', '600', '700']);
    },
  },
  {
    name: "gives a new file the client's replication",
    run: async ({ open, dir }) => {
      const hdfs = await open({ replication: '2' });
      await hdfs.create(`${dir}/f`, BYTES);
      expect(await hdfs.status(`${dir}/f`)).toMatchObject({ replication: 2 });
    },
  },
  {
    name: 'lets a default ACL take the place of the umask, except in a private directory',
    run: async (fixture) => {
      await fixture.oracle.addAcl(fixture.dir, 'default:user:hive:rwx');
      expect(await createPrivately(fixture)).toEqual(['775', '664', '700']);
    },
  },
  recoversFrom('an interrupted upload', 'dataNode', half('upload-cut')),
  recoversFrom('a lost response', 'dataNode', { kind: 'response-lost' }),
  recoversFrom('a DataNode that resets', 'dataNode', { kind: 'reset' }),
  recoversFrom('a DataNode that answers 500', 'dataNode', { kind: 'error-500' }),
  recoversFrom('a DataNode that does not respond', 'dataNode', { kind: 'silence' }),
  recoversFrom('garbage from a DataNode', 'dataNode', { kind: 'garbage' }),
  recoversFrom('a login page instead of success', 'dataNode', { kind: 'page' }),
  recoversFrom('a redirect to a dead DataNode', 'nameNode', { kind: 'dead-redirect' }),
  recoversFrom('a login page instead of a redirect', 'nameNode', { kind: 'page' }),
  recoversFrom('a lost rename response', 'nameNode', { kind: 'response-lost' }, 'RENAME'),
  recoversFrom('a rename that is reset', 'nameNode', { kind: 'reset' }, 'RENAME'),
  recoversFrom('a rename that answers 500', 'nameNode', { kind: 'error-500' }, 'RENAME'),
  recoversFrom('a login page instead of a rename', 'nameNode', { kind: 'page' }, 'RENAME'),
  {
    name: 'fails and leaves no files if every upload is interrupted',
    run: async ({ open, dir, proxy, oracle }) => {
      const hdfs = await open();
      for (let i = 0; i < 100; i++) {
        proxy.plan({ side: 'dataNode', op: 'CREATE', fault: half('upload-cut') });
      }
      await expect(hdfs.create(`${dir}/f`, BYTES)).rejects.toMatchObject({
        // A matcher has no type.
        code: expect.stringMatching(/^LISPING_E_(NETWORK|HDFS_INTERRUPTED)$/) as unknown,
      });
      proxy.clear();
      expect(await oracle.names(dir)).toEqual([]);
    },
  },
  {
    name: 'an upload that reaches HDFS after the client gave up leaves no files',
    run: async ({ open, dir, proxy, oracle }) => {
      const hdfs = await open();
      for (let i = 0; i < 100; i++) proxy.plan({ side: 'dataNode', op: 'CREATE', fault: LATE });
      await expect(hdfs.create(`${dir}/f`, BYTES)).rejects.toThrow();
      proxy.clear();
      await proxy.deliverLate();
      expect(await oracle.names(dir)).toEqual([]);
    },
  },
  ...[false, true].map((inPlace) => ({
    name: `a delayed first attempt does not corrupt a file written ${inPlace ? 'in place' : 'by a retry'}`,
    run: async ({ open, dir, proxy, oracle }: Fixture) => {
      const hdfs = await open();
      proxy.plan(
        { side: 'dataNode', op: 'CREATE', fault: LATE },
        { side: 'nameNode', op: 'RENAME', fault: { kind: 'overtaken' } },
      );
      await hdfs.create(`${dir}/f`, BYTES, { inPlace });
      await proxy.deliverLate();
      expect(BYTES.equals((await oracle.read(`${dir}/f`)) ?? Buffer.of())).toBe(true);
      expect(await oracle.names(dir)).toEqual(['f']);
    },
  })),
  {
    name: 'a delayed rename is either detected or has no effect',
    run: async ({ open, dir, proxy, oracle }) => {
      const hdfs = await open();
      const name = (path: string, overtaken: boolean): Promise<unknown> => {
        for (let i = 0; i < 100; i++) proxy.plan({ side: 'nameNode', op: 'RENAME', fault: LATE });
        if (overtaken) {
          proxy.plan({ side: 'nameNode', op: 'DELETE', fault: { kind: 'overtaken' } });
        }
        return hdfs.create(path, BYTES).finally(() => proxy.clear());
      };
      await expect(name(`${dir}/lost`, false)).rejects.toThrow();
      await proxy.deliverLate();
      expect(await oracle.names(dir)).toEqual([]);
      expect(await name(`${dir}/f`, true)).toMatchObject({ path: `${dir}/f` });
      expect(await oracle.names(dir)).toEqual(['f']);
    },
  },
  {
    name: 'a failed overwrite keeps the old contents',
    run: async ({ open, dir, proxy, oracle }) => {
      const hdfs = await open();
      await hdfs.create(`${dir}/f`, Buffer.from('old'));
      for (let i = 0; i < 100; i++) {
        proxy.plan({ side: 'dataNode', op: 'CREATE', fault: half('upload-cut') });
      }
      await expect(hdfs.create(`${dir}/f`, BYTES, { overwrite: true })).rejects.toThrow();
      expect(String(await oracle.read(`${dir}/f`))).toBe('old');
    },
  },
  {
    name: 'a slow data source does not trigger the idle timeout',
    run: async ({ open, dir, proxy }) => {
      const hdfs = await open({ retry: { idleTimeoutMs: 300 } });
      async function* slow(): AsyncGenerator<Buffer, void, undefined> {
        yield Buffer.from('one ');
        await sleep(1000);
        yield Buffer.from('two');
      }
      await hdfs.create(`${dir}/f`, slow);
      expect(String(await collect(hdfs.open(`${dir}/f`)))).toBe('one two');
      expect(proxy.seen.filter((each) => each === 'dataNode CREATE')).toHaveLength(1);
    },
  },
  {
    name: 'a rename succeeds even if its response is lost',
    run: async ({ open, dir, proxy, oracle }) => {
      const hdfs = await open();
      await hdfs.create(`${dir}/a`, BYTES);
      proxy.plan({ side: 'nameNode', op: 'RENAME', fault: { kind: 'response-lost' } });
      await hdfs.rename(`${dir}/a`, `${dir}/b`);
      expect(await oracle.names(dir)).toEqual(['b']);
    },
  },
  {
    name: 'does not mistake a login page for an empty response',
    run: async ({ open, dir, proxy }) => {
      const hdfs = await open();
      await hdfs.create(`${dir}/a`, Buffer.from('a'));
      proxy.plan({ side: 'nameNode', op: 'SETTIMES', fault: { kind: 'page' } });
      await hdfs.setTimes(`${dir}/a`, { modificationTimeMs: 5000 });
      expect((await hdfs.status(`${dir}/a`)).modificationTimeMs).toBe(5000);
    },
  },
];
