/**
 * The primary's write-ahead journal, and the epoch check that fences an old primary.
 *
 * Each epoch writes only to its own file, which is also its marker. To open the journal:
 * 1. Create the file of the next epoch, exclusively.
 * 2. Replay the newest file that is not empty.
 * 3. Write the resulting state to the new file, as a checkpoint.
 * 4. Check that no higher marker exists, and delete the older files.
 *
 * To append, write and sync the entries, check that no higher marker exists, and only then act on
 * them. A successor creates its marker before it reads. Therefore either the successor adopts an
 * entry, or the writer sees the successor's marker and steps down without acting on the entry.
 *
 * To compact, atomically replace the file with a new checkpoint. Both versions replay to the same
 * state, so it does not matter which one a successor reads. The highest marker is never deleted.
 *
 * A lock with a timeout could not replace this check, because a paused primary cannot notice that
 * its lock has expired. Consensus would need three nodes. The price is that the storage must
 * support exclusive creation, which some network file systems lack. Appends also wait while a
 * checkpoint is written, and a restart fails if the disk has no room for one.
 */
import { assert, unreachable } from '@lisping/core';
import {
  effectId,
  epoch as asEpoch,
  type EffectId,
  type Epoch,
  type Microseconds,
} from '../ids.ts';
import type { EffectResult, StepDown } from '../effects.ts';
import type { JournalEntry } from '../journal-entries.ts';
import { apply } from './apply.ts';
import { checkpointOf } from './checkpoint.ts';
import type { PendingEffect, PrimaryState } from './state.ts';

/** What the completion of a journal effect means for the rest of the primary. */
export type JournalEvent =
  | { readonly kind: 'nothing' }
  /** The journal is open. Its history has been applied. */
  | { readonly kind: 'opened' }
  /** The batch is durable and has passed the epoch check, so the primary may act on it. */
  | { readonly kind: 'appended'; readonly batch: readonly JournalEntry[] };

const NOTHING: JournalEvent = { kind: 'nothing' };

/** Allocates the id of an asynchronous effect, and records what to do with its result. */
export function expectEffect(state: PrimaryState, pending: PendingEffect): EffectId {
  const effect = effectId(++state.lastEffect);
  state.pending.set(effect, pending);
  return effect;
}

/** Starts opening the journal. */
export function beginOpening(state: PrimaryState): void {
  state.journal = { kind: 'listing' };
  listMarkers(state);
}

/**
 * Adds an entry to the next batch. It takes effect after it is durable and the epoch is checked.
 */
export function propose(state: PrimaryState, entry: JournalEntry): void {
  state.proposed.push(entry);
}

/** Advances the journal's state machine with the result of its outstanding effect. */
export function onJournalResult(state: PrimaryState, result: EffectResult): JournalEvent {
  const { journal } = state;
  // A failed write may have left a torn entry, so nothing more can be appended to this file.
  if (result.kind === 'journal-failed' || (result.kind === 'journal-written' && !result.ok)) {
    return stepDown(state, 'journal-failed');
  }
  switch (journal.kind) {
    case 'listing': {
      assert(result.kind === 'journal-list', 'expected a journal-list result');
      const older = result.epochs.toSorted((a, b) => a - b);
      return createMarker(state, asEpoch(highest(older) + 1), older);
    }
    case 'creating': {
      assert(result.kind === 'journal-created', 'expected a journal-created result');
      const { epoch, older } = journal;
      if (result.created === 'created') return readNext(state, epoch, older);
      // The marker belongs to another primary, or its owner is unknown. Try the next epoch.
      return createMarker(state, asEpoch(epoch + 1), [...older, epoch]);
    }
    case 'reading':
      return onRead(state, journal.epoch, journal.older, result);
    case 'adopting':
      assert(result.kind === 'journal-written', 'expected a journal-written result');
      state.journal = { kind: 'confirming', epoch: journal.epoch };
      listMarkers(state);
      return NOTHING;
    case 'confirming':
    case 'confirming-corruption':
      assert(result.kind === 'journal-list', 'expected a journal-list result');
      if (highest(result.epochs) > journal.epoch) return stepDown(state, 'superseded');
      if (journal.kind === 'confirming-corruption') return stepDown(state, 'journal-corrupt');
      state.epoch = journal.epoch;
      state.journal = { kind: 'idle' };
      // Every successor creates its marker from now on, and so finds this epoch's checkpoint.
      state.effects.push({ kind: 'journal-delete', before: journal.epoch });
      return { kind: 'opened' };
    case 'compacting':
      assert(result.kind === 'journal-written', 'expected a journal-written result');
      state.journal = { kind: 'idle' };
      return NOTHING;
    case 'writing':
      assert(result.kind === 'journal-written', 'expected a journal-written result');
      checkEpoch(state, journal.batch);
      return NOTHING;
    case 'checking':
      assert(result.kind === 'journal-list', 'expected a journal-list result');
      if (highest(result.epochs) > state.epoch) return stepDown(state, 'superseded');
      if (state.pauseCheck === 'required') {
        // The process was paused after it listed the markers, so this result may be stale.
        checkEpoch(state, journal.batch);
        return NOTHING;
      }
      state.pauseCheck = 'none';
      state.journal = { kind: 'idle' };
      return { kind: 'appended', batch: journal.batch };
    case 'idle':
    case 'stepped-down':
      assert(false, 'no journal effect is outstanding');
      return NOTHING;
    default:
      return unreachable(journal);
  }
}

/**
 * Writes the proposed entries as one batch (group commit), unless the journal is busy. A checkpoint
 * that is due goes first: while the journal is idle, the state reflects exactly the file's entries.
 */
export function writeBatch(state: PrimaryState): void {
  if (state.journal.kind !== 'idle') return;
  if (state.entriesUntilCheckpoint <= 0) {
    state.journal = { kind: 'compacting' };
    return writeCheckpoint(state, state.epoch);
  }
  if (state.proposed.length === 0) return;
  const batch = state.proposed.splice(0);
  state.entriesUntilCheckpoint -= batch.length;
  state.journal = { kind: 'writing', batch };
  const effect = expectEffect(state, { kind: 'journal' });
  state.effects.push({ kind: 'journal-write', effect, epoch: state.epoch, entries: batch });
}

/**
 * An idle primary never appends, so it would never notice a newer epoch. Poll the epoch markers
 * once per expiry timeout, and after every pause.
 */
export function checkEpochPeriodically(state: PrimaryState, now: Microseconds): void {
  if (now - state.lastEpochCheckAt > state.timing.expiryTimeout) checkEpochIfIdle(state);
}

/** Checks for a successor now, unless the journal is busy. The periodic check covers that case. */
export function checkEpochIfIdle(state: PrimaryState): void {
  if (state.journal.kind === 'idle') checkEpoch(state, []);
}

/** Lists the markers to check for a successor. `batch` is durable and waits for the result. */
function checkEpoch(state: PrimaryState, batch: readonly JournalEntry[]): void {
  if (state.pauseCheck === 'required') state.pauseCheck = 'in-flight';
  state.journal = { kind: 'checking', batch };
  listMarkers(state);
}

// -------------------------------------------------------------------- opening

function createMarker(state: PrimaryState, epoch: Epoch, older: Epoch[]): JournalEvent {
  state.journal = { kind: 'creating', epoch, older };
  const effect = expectEffect(state, { kind: 'journal' });
  state.effects.push({ kind: 'journal-create', effect, epoch });
  return NOTHING;
}

/** Reads files from newest to oldest, until one is not empty. */
function readNext(state: PrimaryState, epoch: Epoch, older: Epoch[]): JournalEvent {
  const next = older.pop();
  if (next === undefined) return adopt(state, epoch, []);
  state.journal = { kind: 'reading', epoch, older };
  const effect = expectEffect(state, { kind: 'journal' });
  state.effects.push({ kind: 'journal-read', effect, epoch: next });
  return NOTHING;
}

function onRead(
  state: PrimaryState,
  epoch: Epoch,
  older: Epoch[],
  result: EffectResult,
): JournalEvent {
  if (result.kind !== 'journal-corrupt') {
    assert(result.kind === 'journal-read', 'expected a journal-read result');
    const { entries } = result;
    const [first] = entries;
    // An epoch that never wrote its checkpoint wrote nothing at all.
    if (first === undefined) return readNext(state, epoch, older);
    // A checkpoint is written atomically, so a short one is corruption and not a torn tail.
    if (first.kind === 'checkpoint' && entries.length > first.entries) {
      return adopt(state, epoch, entries);
    }
  }
  // If a successor has made the file obsolete, its contents say nothing about the journal.
  state.journal = { kind: 'confirming-corruption', epoch };
  listMarkers(state);
  return NOTHING;
}

/** Replays the history, and makes it this epoch's. Entries appended to it later are ignored. */
function adopt(state: PrimaryState, epoch: Epoch, history: readonly JournalEntry[]): JournalEvent {
  for (const entry of history) apply(state, entry, false);
  state.journal = { kind: 'adopting', epoch };
  writeCheckpoint(state, epoch);
  return NOTHING;
}

// -------------------------------------------------------------------- helpers

function writeCheckpoint(state: PrimaryState, epoch: Epoch): void {
  const entries = checkpointOf(state);
  // Waiting for as many entries as the checkpoint has keeps the total cost linear.
  state.entriesUntilCheckpoint = Math.max(state.timing.checkpointEntries, entries.length);
  const effect = expectEffect(state, { kind: 'journal' });
  state.effects.push({ kind: 'journal-checkpoint', effect, epoch, entries });
}

function listMarkers(state: PrimaryState): void {
  const effect = expectEffect(state, { kind: 'journal' });
  state.effects.push({ kind: 'journal-list', effect });
}

function stepDown(state: PrimaryState, reason: StepDown['reason']): JournalEvent {
  state.journal = { kind: 'stepped-down' };
  state.effects.push({ kind: 'step-down', reason });
  return NOTHING;
}

function highest(epochs: readonly Epoch[]): number {
  let max = 0;
  for (const epoch of epochs) if (epoch > max) max = epoch;
  return max;
}
