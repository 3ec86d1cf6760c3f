// What the ResourceManager's figures say about the room on a single node.
import { expect, test } from 'vitest';
import { serveStub } from '../../test/support/stub-server.ts';
import { createResourceManager } from './resource-manager.ts';
import { findSingleNode, roomBesideMaster, roundRequest } from './single-node.ts';

const MINIMUM = 'yarn.scheduler.minimum-allocation-mb';
const MAXIMUM = 'yarn.scheduler.maximum-allocation-mb';
const FAIR = { 'yarn.resourcemanager.scheduler.class': 'fair.FairScheduler', [MINIMUM]: '128' };

async function find(metrics: object, site: Record<string, string> | null = {}) {
  const clusterMetrics = { activeNodes: 1, totalMB: 3072, ...metrics };
  const url = await serveStub(() => [200, { clusterMetrics }]);
  const yarn = createResourceManager({ resourceManager: url, user: 'ann' });
  return await findSingleNode(yarn, site && new Map(Object.entries(site)));
}

test.each([{ activeNodes: 0, totalMB: 0 }, { activeNodes: 2 }, { totalMB: undefined }])(
  'finds no single node in %j',
  async (metrics) => expect(await find(metrics)).toBeNull(),
);

test.each([
  [true, { lostNodes: 0 }, {}],
  [false, { unhealthyNodes: 1 }, {}],
  [false, { decommissionedNodes: 3 }, {}],
  [false, {}, null],
])('isCertain is %s for %j and the configuration %j', async (isCertain, metrics, site) => {
  expect(await find(metrics, site)).toMatchObject({ isCertain });
});

test.each([
  [1024, {}],
  [1536, { [MINIMUM]: '128' }],
  [0, { [MINIMUM]: '2048' }],
  [1536, { [MAXIMUM]: '1536' }],
  [1024, { [MAXIMUM]: '1792' }],
  [1024, FAIR],
  [1536, { ...FAIR, 'yarn.scheduler.increment-allocation-mb': '512' }],
])('a default master leaves %i MB with %j', async (roomMb, site) => {
  expect(roomBesideMaster((await find({}, site)) ?? expect.unreachable(), 1536)).toBe(roomMb);
});

test('the rounding of a request stops at the maximum', async () => {
  const node = (await find({}, { [MAXIMUM]: '1536' })) ?? expect.unreachable();
  expect([1000, 1226, 1536].map((sizeMb) => roundRequest(node, sizeMb))).toEqual([
    1024, 1536, 1536,
  ]);
});
