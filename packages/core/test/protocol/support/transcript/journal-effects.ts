// Performs journal effects, and pauses the primary at a breakpoint around an append.
import { unreachable } from '@lisping/core';
import type { Effect } from '../../../../src/protocol/index.ts';
import { describeEntry } from './describe.ts';
import type { Process, PausePoint } from './process.ts';
import type { World } from './world.ts';

type JournalEffect = Extract<Effect, { kind: `journal-${string}` }>;

const JOURNAL_LATENCY = 1_000;

export function journalEffect(world: World, process: Process, effect: JournalEffect): void {
  if (effect.kind !== 'journal-delete' && world.journal.failing.delete(effect.kind)) {
    world.log(process.node, null, `${effect.kind} fails`);
    return world.complete(process, JOURNAL_LATENCY, effect.effect, { kind: 'journal-failed' });
  }
  switch (effect.kind) {
    case 'journal-list':
      return list(world, process, effect);
    case 'journal-create':
      return world.schedule(process, JOURNAL_LATENCY, () => {
        const created = world.journal.create(effect.epoch) ? 'created' : 'exists';
        world.logVerbose(
          process.node,
          null,
          `creates the marker of epoch ${effect.epoch}: ${created}`,
        );
        world.complete(process, 0, effect.effect, { kind: 'journal-created', created });
      });
    case 'journal-read':
      return world.schedule(process, JOURNAL_LATENCY, () => {
        const entries = world.journal.read(effect.epoch);
        const count = entries.length;
        world.logVerbose(process.node, null, `reads ${count} entries of epoch ${effect.epoch}`);
        world.complete(process, 0, effect.effect, { kind: 'journal-read', entries });
      });
    case 'journal-delete':
      for (const epoch of world.journal.deleteBefore(effect.before)) {
        world.log(process.node, null, `deletes the journal file of epoch ${epoch}`);
      }
      return;
    case 'journal-checkpoint':
    case 'journal-write':
      return write(world, process, effect);
    default:
      return unreachable(effect);
  }
}

function write(
  world: World,
  process: Process,
  effect: Extract<JournalEffect, { kind: 'journal-checkpoint' | 'journal-write' }>,
): void {
  const isAppend = effect.kind === 'journal-write';
  // The first entry of a checkpoint summarizes the rest.
  const logged = isAppend ? effect.entries : effect.entries.slice(0, 1);
  const texts = logged.map((entry) => describeEntry(world.contents, entry));
  const { breakpoint: barrier } = process;
  const isAtBreakpoint = barrier !== null && texts.some((text) => text.includes(barrier.text));
  if (isAtBreakpoint) pauseAt(world, process, 'before-append');
  world.schedule(process, JOURNAL_LATENCY, () => {
    process.atBreakpoint = isAtBreakpoint;
    if (isAppend) world.journal.append(effect.epoch, effect.entries);
    else world.journal.replace(effect.epoch, effect.entries);
    const epoch = effect.epoch > 1 ? ` in epoch ${effect.epoch}` : '';
    for (const text of texts) world.log(process.node, null, `journals${epoch} ${text}`);
    world.complete(process, 0, effect.effect, { kind: 'journal-written', ok: true });
  });
}

function list(
  world: World,
  process: Process,
  effect: Extract<JournalEffect, { kind: 'journal-list' }>,
): void {
  const isAtBreakpoint = process.atBreakpoint;
  process.atBreakpoint = false;
  if (isAtBreakpoint) pauseAt(world, process, 'before-check');
  world.schedule(process, JOURNAL_LATENCY, () => {
    const epochs = world.journal.epochs();
    world.logVerbose(process.node, null, `lists epoch markers: ${epochs.join(', ') || 'none'}`);
    if (isAtBreakpoint) pauseAt(world, process, 'after-check');
    world.complete(process, 0, effect.effect, { kind: 'journal-list', epochs });
  });
}

function pauseAt(world: World, process: Process, point: PausePoint): void {
  if (process.breakpoint?.point === point) world.pause(process);
}
