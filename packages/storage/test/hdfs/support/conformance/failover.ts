// Conformance cases for unavailable NameNodes: the client fails over or retries, for a bounded
// time.
import { expect } from 'vitest';
import type { ConformanceCase } from './case.ts';
import { startFaultProxy } from '../fault-proxy.ts';
import { collect } from '../fixture.ts';

const STANDBY = { kind: 'exception', exception: 'StandbyException' } as const;
const SAFE_MODE = { kind: 'exception', exception: 'SafeModeException' } as const;

export const FAILOVER_CASES: readonly ConformanceCase[] = [
  {
    name: 'fails over from a standby NameNode and remembers the active one',
    run: async ({ open, dir, proxy }) => {
      const standby = await startFaultProxy({ nameNode: proxy.nameNode, dataNode: proxy.dataNode });
      try {
        for (let i = 0; i < 100; i++) standby.plan({ side: 'nameNode', fault: STANDBY });
        const hdfs = await open({ nameNodes: [standby.nameNode, proxy.nameNode] });
        await hdfs.create(`${dir}/a`, Buffer.from('a'));
        expect(String(await collect(hdfs.open(`${dir}/a`)))).toBe('a');
        expect(standby.seen).toHaveLength(1);
      } finally {
        await standby.close();
      }
    },
  },
  {
    name: 'fails over from a dead NameNode',
    run: async ({ open, dir, proxy }) => {
      const hdfs = await open({ nameNodes: ['http://127.0.0.1:1', proxy.nameNode] });
      await hdfs.mkdirs(`${dir}/a`);
      expect((await hdfs.status(`${dir}/a`)).kind).toBe('directory');
    },
  },
  {
    name: 'waits out safe mode and reports each retry',
    run: async ({ open, dir, proxy }) => {
      const waits: string[] = [];
      const hdfs = await open({ onWait: (message) => void waits.push(message) });
      for (let i = 0; i < 3; i++) proxy.plan({ side: 'nameNode', op: 'MKDIRS', fault: SAFE_MODE });
      await hdfs.mkdirs(`${dir}/a`);
      expect(waits).toHaveLength(3);
      expect(waits[0]).toMatch(/MKDIRS .*SafeModeException.*retrying in 0\.01 s/);
    },
  },
  {
    name: 'times out if safe mode does not end',
    run: async ({ open, dir, proxy }) => {
      const hdfs = await open({ retry: { unavailableTimeoutMs: 1000 } });
      for (let i = 0; i < 500; i++) proxy.plan({ side: 'nameNode', fault: SAFE_MODE });
      const began = performance.now();
      await expect(hdfs.mkdirs(`${dir}/a`)).rejects.toMatchObject({
        code: 'LISPING_E_HDFS_SAFE_MODE',
      });
      expect(performance.now() - began).toBeLessThan(20_000);
      proxy.clear();
    },
  },
  {
    name: 'times out if every NameNode is in standby',
    run: async ({ open, dir, proxy }) => {
      const hdfs = await open({ nameNodes: [proxy.nameNode, proxy.nameNode] });
      for (let i = 0; i < 500; i++) proxy.plan({ side: 'nameNode', fault: STANDBY });
      await expect(hdfs.status(dir)).rejects.toMatchObject({ code: 'LISPING_E_HDFS_STANDBY' });
      proxy.clear();
    },
  },
  {
    name: 'fails quickly if the NameNode is unreachable',
    run: async ({ open }) => {
      // The attempt limit must end the retries long before this timeout does.
      const hdfs = await open({
        nameNodes: ['http://127.0.0.1:1'],
        retry: { unavailableTimeoutMs: 120_000 },
      });
      await expect(hdfs.status('/')).rejects.toMatchObject({ code: 'LISPING_E_NETWORK' });
    },
  },
  {
    name: 'reaches a DataNode through the host map',
    run: async ({ open, dir, proxy }) => {
      const there = new URL(proxy.dataNode).host;
      const lost = await startFaultProxy({
        nameNode: proxy.nameNode,
        dataNode: proxy.dataNode,
        advertisedDataNode: 'http://datanode.invalid:9864',
      });
      try {
        const { nameNode } = lost;
        const without = await open({ nameNodes: [nameNode] });
        await expect(without.create(`${dir}/a`, Buffer.from('a'))).rejects.toMatchObject({
          code: 'LISPING_E_NETWORK',
          hint: expect.stringContaining('datanode.invalid') as unknown, // a matcher has no type
        });
        const hosts = { 'datanode.invalid:9864': there };
        const hdfs = await open({ nameNodes: [nameNode], hosts });
        await hdfs.create(`${dir}/a`, Buffer.from('a'));
        expect(String(await collect(hdfs.open(`${dir}/a`)))).toBe('a');
      } finally {
        await lost.close();
      }
    },
  },
];
