// The entry point `@lisping/sim/kernel`: the discrete-event simulator, without MapReduce. To test a
// protocol of your own, start with `simulateMachines` from `@lisping/sim`, which is built on this.
export { Dispatcher, type InterestFilter } from './dispatch.ts';
export { EVENT, EventQueue, QueuedEvent } from './event-queue.ts';
export type { LinkFault } from './link-faults.ts';
export type { KeyReader, Protocol, StateMachine } from './machine.ts';
export { ANY_NODE, Network, type NetworkConfig } from './network.ts';
export type { Fate, WorldObserver } from './observer.ts';
export { Operation } from './operation.ts';
export { type Host, Process } from './process.ts';
export { Draws, mixKey, hashText } from '@lisping/runtime/host/instruments';
export { scheduleSeed } from './random.ts';
export { type Controller, World, WorldMemory } from './world.ts';
