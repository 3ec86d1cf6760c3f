/**
 * The primary's write-ahead journal, and the epoch check that fences an old primary.
 *
 * Each epoch has a marker and a file, and writes only to its own file. To open the journal:
 * 1. Create the marker of the next epoch, exclusively.
 * 2. Find the newest file that starts with an adoption record. The history consists of the
 *    prefixes which that record lists, followed by that file.
 * 3. Write an adoption record that lists this history.
 * 4. Check that no higher marker exists.
 *
 * To append, write and sync the entries, check that no higher marker exists, and only then act on
 * them. A successor creates its marker before it reads. Therefore either the successor adopts an
 * entry, or the writer sees the successor's marker and steps down without acting on the entry.
 */
import { assert, unreachable } from '../../errors/assert.ts';
import { effectId, epoch as asEpoch } from '../ids.ts';
import type { EffectId, Epoch, Microseconds } from '../ids.ts';
import type { EffectResult } from '../effects.ts';
import type { AdoptedPrefix, JournalEntry } from '../journal-entries.ts';
import type { JournalPhase, PendingEffect, PrimaryState } from './state.ts';

/** What the completion of a journal effect means for the rest of the primary. */
export type JournalEvent =
  | { readonly kind: 'nothing' }
  /** The journal is open. `history` holds the adopted entries of all earlier epochs. */
  | { readonly kind: 'opened'; readonly history: readonly JournalEntry[] }
  /** The batch is durable and has passed the epoch check, so the primary may act on it. */
  | { readonly kind: 'appended'; readonly batch: readonly JournalEntry[] };

const NOTHING: JournalEvent = { kind: 'nothing' };

type Reading = Extract<JournalPhase, { kind: 'reading' }>;
type ReadingPrefixes = Extract<JournalPhase, { kind: 'reading-prefixes' }>;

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

/** Terminates this primary. */
export function stepDown(state: PrimaryState, reason: 'journal-failed' | 'superseded'): void {
  state.journal = { kind: 'stepped-down' };
  state.effects.push({ kind: 'step-down', reason });
}

/** Advances the journal's state machine with the result of its outstanding effect. */
export function onJournalResult(state: PrimaryState, result: EffectResult): JournalEvent {
  const { journal } = state;
  switch (journal.kind) {
    case 'listing':
      assert(result.kind === 'journal-list', 'expected a journal-list result');
      return createMarker(state, asEpoch(highest(result.epochs) + 1));
    case 'creating':
      assert(result.kind === 'journal-created', 'expected a journal-created result');
      // The marker belongs to another primary, or its owner is unknown. Try the next epoch.
      if (result.created !== 'created') return createMarker(state, asEpoch(journal.epoch + 1));
      return readNext(state, {
        kind: 'reading',
        epoch: journal.epoch,
        older: range(1, journal.epoch),
      });
    case 'reading':
      return onRead(state, journal, result);
    case 'reading-prefixes':
      return onPrefixRead(state, journal, result);
    case 'adopting':
      assert(result.kind === 'journal-written', 'expected a journal-written result');
      if (!result.ok) return fail(state, 'journal-failed');
      state.journal = { ...journal, kind: 'confirming' };
      listMarkers(state);
      return NOTHING;
    case 'confirming':
      assert(result.kind === 'journal-list', 'expected a journal-list result');
      if (highest(result.epochs) > journal.epoch) return fail(state, 'superseded');
      state.epoch = journal.epoch;
      state.journal = { kind: 'idle' };
      return { kind: 'opened', history: journal.history };
    case 'writing':
      assert(result.kind === 'journal-written', 'expected a journal-written result');
      // A failed write may have left a torn entry, so nothing more can be appended to this file.
      if (!result.ok) return fail(state, 'journal-failed');
      checkEpoch(state, journal.batch);
      return NOTHING;
    case 'checking':
      assert(result.kind === 'journal-list', 'expected a journal-list result');
      if (highest(result.epochs) > state.epoch) return fail(state, 'superseded');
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

/** Writes the proposed entries as one batch (group commit), unless the journal is busy. */
export function writeBatch(state: PrimaryState): void {
  if (state.journal.kind !== 'idle' || state.proposed.length === 0) return;
  const batch = state.proposed.splice(0);
  state.journal = { kind: 'writing', batch };
  const effect = expectEffect(state, { kind: 'journal' });
  state.effects.push({ kind: 'journal-write', effect, epoch: state.epoch, entries: batch });
}

/**
 * An idle primary never appends, so it would never notice a newer epoch. Poll the epoch markers
 * once per expiry timeout, and after every pause.
 */
export function checkEpochPeriodically(state: PrimaryState, now: Microseconds): void {
  const isDue = now - state.lastEpochCheckAt > state.timing.expiryTimeout;
  if (isDue && state.journal.kind === 'idle') checkEpoch(state, []);
}

/** Lists the markers to check for a successor. `batch` is durable and waits for the result. */
function checkEpoch(state: PrimaryState, batch: readonly JournalEntry[]): void {
  if (state.pauseCheck === 'required') state.pauseCheck = 'in-flight';
  state.journal = { kind: 'checking', batch };
  listMarkers(state);
}

// -------------------------------------------------------------------- opening

function createMarker(state: PrimaryState, epoch: Epoch): JournalEvent {
  state.journal = { kind: 'creating', epoch };
  const effect = expectEffect(state, { kind: 'journal' });
  state.effects.push({ kind: 'journal-create', effect, epoch });
  return NOTHING;
}

/** Reads files from newest to oldest, until one starts with an adoption record. */
function readNext(state: PrimaryState, reading: Reading): JournalEvent {
  const next = reading.older.pop();
  if (next === undefined) return adopt(state, reading.epoch, [], []);
  state.journal = reading;
  readFile(state, next);
  return NOTHING;
}

function onRead(state: PrimaryState, reading: Reading, result: EffectResult): JournalEvent {
  assert(result.kind === 'journal-read', 'expected a journal-read result');
  const { entries: tail, prefix } = result;
  assert(prefix !== undefined, 'the read has no prefix');
  const [first] = tail;
  // An epoch that never wrote its adoption record wrote nothing at all.
  if (first === undefined || first.kind !== 'adoption') return readNext(state, reading);
  return readNextPrefix(state, {
    kind: 'reading-prefixes',
    epoch: reading.epoch,
    prefixes: [...first.prefixes, prefix],
    unread: first.prefixes.slice(),
    entries: [],
    tail,
  });
}

function readNextPrefix(state: PrimaryState, reading: ReadingPrefixes): JournalEvent {
  const [next] = reading.unread;
  if (next === undefined) {
    return adopt(state, reading.epoch, reading.prefixes, [...reading.entries, ...reading.tail]);
  }
  state.journal = reading;
  readFile(state, next.epoch);
  return NOTHING;
}

function onPrefixRead(
  state: PrimaryState,
  reading: ReadingPrefixes,
  result: EffectResult,
): JournalEvent {
  assert(result.kind === 'journal-read', 'expected a journal-read result');
  const prefix = reading.unread.shift();
  assert(prefix !== undefined, 'no prefix is being read');
  assert(
    result.entries.length >= prefix.entries,
    'journal file is shorter than its adopted prefix',
  );
  // Entries beyond the adopted length were written by a superseded primary. Ignore them.
  for (const entry of result.entries.slice(0, prefix.entries)) reading.entries.push(entry);
  return readNextPrefix(state, reading);
}

function adopt(
  state: PrimaryState,
  epoch: Epoch,
  prefixes: readonly AdoptedPrefix[],
  history: readonly JournalEntry[],
): JournalEvent {
  state.journal = { kind: 'adopting', epoch, history };
  const effect = expectEffect(state, { kind: 'journal' });
  const adoption = { kind: 'adoption', epoch, prefixes } as const;
  state.effects.push({ kind: 'journal-write', effect, epoch, entries: [adoption] });
  return NOTHING;
}

// -------------------------------------------------------------------- helpers

function listMarkers(state: PrimaryState): void {
  const effect = expectEffect(state, { kind: 'journal' });
  state.effects.push({ kind: 'journal-list', effect });
}

function readFile(state: PrimaryState, epoch: Epoch): void {
  const effect = expectEffect(state, { kind: 'journal' });
  state.effects.push({ kind: 'journal-read', effect, epoch });
}

function fail(state: PrimaryState, reason: 'journal-failed' | 'superseded'): JournalEvent {
  stepDown(state, reason);
  return NOTHING;
}

function highest(epochs: readonly Epoch[]): number {
  let max = 0;
  for (const epoch of epochs) if (epoch > max) max = epoch;
  return max;
}

/** Returns the epochs from `from` (inclusive) to `to` (exclusive). */
function range(from: number, to: number): Epoch[] {
  const epochs: Epoch[] = [];
  for (let i = from; i < to; i++) epochs.push(asEpoch(i));
  return epochs;
}
