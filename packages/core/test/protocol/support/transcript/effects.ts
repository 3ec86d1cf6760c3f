// Performs the state machines' effects. All delays are constant, so transcripts are predictable.
import { assert, unreachable } from '@lisping/core';
import {
  attemptName,
  type Effect,
  type JobPlan,
  type JobSpec,
} from '../../../../src/protocol/index.ts';
import { describeCompletion, describeOperation, describeStatus } from './describe.ts';
import { send } from './deliver.ts';
import { journalEffect } from './journal-effects.ts';
import type { Process } from './process.ts';
import { abandon, discard, fetch, reportProgress, runMap, runReduce } from './task-effects.ts';
import type { World } from './world.ts';

const PLAN_LATENCY = 1_000;
const STORE_LATENCY = 2_000;

export function perform(world: World, process: Process, effect: Effect): void {
  switch (effect.kind) {
    case 'send':
      return send(world, { from: process.node, to: effect.to, message: effect.message });
    case 'set-timer':
      return setTimer(world, process, effect.timer, effect.after);
    case 'cancel-timer':
      process.timers.delete(effect.timer);
      return;
    case 'run-map':
      return runMap(world, process, effect);
    case 'fetch':
      return fetch(world, process, effect);
    case 'run-reduce':
      return runReduce(world, process, effect);
    case 'abandon':
      return abandon(world, process, effect.attempt);
    case 'discard':
      return discard(world, process, effect.attempt);
    case 'store':
      return operate(world, process, effect);
    case 'plan':
      return world.complete(process, PLAN_LATENCY, effect.effect, {
        kind: 'planned',
        plan: planOf(world, effect.spec),
      });
    case 'journal-list':
    case 'journal-create':
    case 'journal-read':
    case 'journal-checkpoint':
    case 'journal-write':
    case 'journal-delete':
      return journalEffect(world, process, effect);
    case 'step-down':
      process.dead = true;
      return world.log(process.node, null, `steps down: ${effect.reason}`);
    case 'job-completed':
      return world.log(process.node, null, describeCompletion(effect));
    case 'status-received':
      for (const line of describeStatus(effect.status)) world.log(process.node, null, line);
      return;
    default:
      return unreachable(effect);
  }
}

function setTimer(world: World, process: Process, timer: number, after: number): void {
  const setting = (process.timers.get(timer) ?? 0) + 1;
  process.timers.set(timer, setting);
  world.schedule(process, after, () => {
    if (process.timers.get(timer) !== setting) return;
    reportProgress(world, process);
    world.call(process, () => process.machine.timer(world.now, timer));
  });
}

/** An operation in flight reaches the store even if its sender crashes. */
function operate(world: World, process: Process, effect: Extract<Effect, { kind: 'store' }>): void {
  const { slow } = world.store;
  const duration = slow.get(effect.operation.kind) ?? STORE_LATENCY;
  slow.delete(effect.operation.kind);
  world.schedule(null, duration, () => {
    const { operation } = effect;
    const status = world.store.perform(operation);
    world.log(process.node, null, `${describeOperation(operation)}: ${status}`);
    const workspace =
      operation.kind === 'upload'
        ? process.workspaces.get(attemptName(operation.attempt))
        : undefined;
    if (workspace !== undefined) workspace.ended = status !== 'unknown';
    world.complete(process, 0, effect.effect, { kind: 'store', status });
  });
}

function planOf(world: World, spec: JobSpec): JobPlan {
  const maps = world.mapCounts.get(spec.job);
  assert(maps !== undefined, 'cannot plan a job that was not submitted');
  const splits = Array.from({ length: maps }, (_, index) => ({
    file: 0,
    start: index * 100,
    length: world.tasks.splitLength(index),
    identity: 1,
  }));
  return { ...spec, splits };
}
