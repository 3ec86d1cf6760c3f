/** Configures the kernel for a cluster: its reusable memory, and how events reach observers. */
import type { InterestFilter } from '../kernel/dispatch.ts';
import type { EventQueue } from '../kernel/event-queue.ts';
import { WorldMemory } from '../kernel/world.ts';
import { BARE_RESPONSE, MESSAGE_CODE, MessageKeys } from './keys.ts';
import { ROLE } from './nodes.ts';
import type { Interest, MapReduce } from './protocol.ts';

/** Buffers that consecutive cluster runs reuse. */
export class Arena extends WorldMemory<MapReduce> {
  constructor(queue?: EventQueue<MapReduce>) {
    super(new MessageKeys(), queue);
  }
}

/**
 * Decides whether an observer gets an event, given the `Interest` that it has declared. An omitted
 * field matches everything. A bare response is a heartbeat response that only acknowledges. It has
 * a code of its own, so that observers can skip it.
 */
export const INTEREST_FILTER: InterestFilter<Interest> = {
  wantsRole: ({ of }, role) =>
    of === undefined || role === (of === 'primaries' ? ROLE.primary : ROLE.replica),
  wantsMessage: ({ messages, bareAnswers }, code) => {
    const isBare = code === BARE_RESPONSE;
    if (isBare && bareAnswers === false) return false;
    const kindCode = isBare ? MESSAGE_CODE['heartbeat-response'] : code;
    return messages === undefined || messages.some((kind) => MESSAGE_CODE[kind] === kindCode);
  },
  wantsEffect: ({ effects }, kind) => effects === undefined || effects.some((one) => one === kind),
};
