// Tests that the runner fulfills a host's duties.
import {
  effectId,
  epoch,
  incarnation,
  type Effect,
  type Machine,
  type Message,
} from '@lisping/core/protocol';
import { expect, test } from 'vitest';
import { PRIMARY } from './address.ts';
import { MachineRunner, type MachineRunnerOptions } from './machine-runner.ts';

const message: Message = { kind: 'epoch-notice', epoch: epoch(1), incarnation: incarnation(0) };
const SEND: Effect = { kind: 'send', to: PRIMARY, message };
const LIST: Effect = { kind: 'journal-list', effect: effectId(1) };

/** Drives a machine that emits `effects` when it starts, and notes every call and effect. */
function drive(effects: Effect[], host: Partial<MachineRunnerOptions> = {}) {
  const events: string[] = [];
  let startedAt = 0;
  const machine: Machine = {
    effects: [],
    start(now) {
      startedAt = now;
      machine.effects.push(...effects);
    },
    receive: () => void events.push('receive'),
    timer: (now, timer) => void events.push(`timer ${timer} ${now - startedAt >= 20_000}`),
    completed: (_now, effect, result) => void events.push(`completed ${effect} ${result.kind}`),
  };
  const runner: MachineRunner<Machine> = new MachineRunner(machine, {
    role: 'primary',
    options: {},
    send() {
      events.push('send');
      runner.call('receive', PRIMARY, message);
    },
    async perform({ kind }) {
      events.push(kind);
      if (kind === 'step-down') runner.stop();
      return { kind: 'journal-failed' };
    },
    onError: (error) => events.push(String(error)),
    ...host,
  });
  runner.call('start');
  return events;
}

test('starts all effects of a call, in order, before the next call', async () => {
  const events = drive([SEND, LIST]);
  await new Promise(setImmediate);
  expect(events).toEqual(['send', 'journal-list', 'receive', 'completed 1 journal-failed']);
});

test('reschedules and cancels timers', async () => {
  const events = drive([
    { kind: 'set-timer', timer: 1, after: 0 },
    { kind: 'set-timer', timer: 2, after: 0 },
    { kind: 'set-timer', timer: 1, after: 20_000 },
    { kind: 'cancel-timer', timer: 2 },
  ]);
  await expect.poll(() => events, { timeout: 60_000 }).toEqual(['timer 1 true']);
});

test('drops the remaining effects, calls and results once it has stopped', async () => {
  const events = drive([SEND, LIST, { kind: 'step-down', reason: 'superseded' }, SEND]);
  await new Promise(setImmediate);
  expect(events).toEqual(['send', 'journal-list', 'step-down']);
});

test('reports the first failure of an effect', async () => {
  const events = drive([LIST, LIST], { perform: () => Promise.reject(new Error('bug')) });
  await new Promise(setImmediate);
  expect(events).toEqual(['Error: bug']);
});
