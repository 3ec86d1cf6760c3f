// One run of a job on a live cluster with injected faults. chaos.full.test.ts covers every kind of
// fault.
import { testChaos } from './support/chaos.ts';

// This seed wipes a replica, truncates fetches and cuts off the client, which no other test of this
// tier does.
await testChaos([2]);
