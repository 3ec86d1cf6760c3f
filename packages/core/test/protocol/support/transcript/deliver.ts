// Delivers and logs messages. A message is logged when it arrives, or when it is held or dropped.
import type { Message } from '../../../../src/protocol/index.ts';
import { describeMessage, isRoutine } from './describe.ts';
import type { Process } from './process.ts';
import { CLIENT, isPrimaryNode } from './names.ts';
import type { Packet } from './network.ts';
import type { World } from './world.ts';

const MESSAGE_LATENCY = 1_000;

export function send(world: World, packet: Packet): void {
  const verdict = world.network.applyRules(packet);
  switch (verdict) {
    case 'drop':
      return print(world, packet, ' (dropped)');
    case 'hold':
      world.network.hold(packet);
      return print(world, packet, ' (held)');
    case 'duplicate':
      post(world, packet);
      return post(world, packet);
    case 'deliver':
      return post(world, packet);
  }
}

/** Sends all held messages and removes the `hold` rules. */
export function release(world: World): void {
  world.network.remove('hold');
  for (const packet of world.network.takeHeld()) post(world, packet);
}

function post(world: World, packet: Packet): void {
  world.schedule(null, MESSAGE_LATENCY, () => arrive(world, packet));
}

function arrive(world: World, packet: Packet): void {
  const process = world.findProcess(packet.to);
  if (process === undefined || process.dead) return print(world, packet, ' (node is down)');
  if (process.paused) {
    const action = (): void => receive(world, process, packet);
    process.waiting.push({ at: world.now, order: 0, process, action });
    return;
  }
  receive(world, process, packet);
}

function receive(world: World, process: Process, packet: Packet): void {
  print(world, packet, annotations(world, process, packet));
  if (packet.to === CLIENT) world.clientEpoch = Math.max(world.clientEpoch, packet.message.epoch);
  world.call(process, () => process.machine.receive(world.now, packet.from, packet.message));
}

function print(world: World, { from, to, message }: Packet, annotation: string): void {
  const what = describeMessage(world.contents, message) + annotation;
  if (isRoutine(message) || isRepeatedStatus(world, message)) world.logVerbose(from, to, what);
  else world.log(from, to, what);
}

/** The client polls every two seconds. Only a change of status is worth logging. */
function isRepeatedStatus(world: World, message: Message): boolean {
  if (message.kind !== 'job-status') return false;
  if (world.lastLoggedStatus.get(message.job) === message.status) return true;
  world.lastLoggedStatus.set(message.job, message.status);
  return false;
}

/** Annotates a message whose epoch or incarnation differs from the current one. */
function annotations(world: World, process: Process, { from, message }: Packet): string {
  const current = process.epoch();
  const isFenced = message.kind !== 'epoch-notice' && from !== CLIENT;
  // It is normal for a client to learn of a new epoch from a status message.
  const isOrdinary =
    message.epoch === current || (process.node === CLIENT && message.epoch > current);
  const epochNote = isFenced && !isOrdinary ? ` [epoch ${message.epoch}]` : '';
  const replica = isPrimaryNode(process.node) ? world.findProcess(from) : process;
  const hasIncarnation =
    isFenced && process.node !== CLIENT && replica !== undefined && !isPrimaryNode(replica.node);
  const incarnationNote =
    hasIncarnation && message.incarnation !== replica.incarnation
      ? ` [incarnation ${message.incarnation}]`
      : '';
  return epochNote + incarnationNote;
}
