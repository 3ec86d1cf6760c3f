// The journal on disk: one file per epoch, and one record per write.
//
// A record is a line that holds a checksum and the write's entries as JSON, separated by tabs. A
// crash can persist the pages of a write in any order, so the write as a whole is the unit that is
// intact or torn. Each record has a newline on both sides, so that one corrupt byte cannot merge
// two records into what looks like a torn tail.
import { constants, readdirSync } from 'node:fs';
import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { sha256Of } from '@lisping/runtime/bundle';
import { errorCode, parseJson, unreachable } from '@lisping/core';
import {
  effectId,
  epoch as asEpoch,
  journalEntrySchema,
  type Effect,
  type EffectResult,
  type Epoch,
  type JournalEntry,
} from '@lisping/core/protocol';
import * as v from 'valibot';
import { replaceFile, syncDirectory } from '../disk.ts';

export type JournalEffect = Extract<Effect, { kind: `journal-${string}` }>;

const FILE_NAME = /^epoch-(\d+)(\.new)?$/;
const CHECKSUM_LENGTH = 16;
/**
 * The flags for appending. They omit O_CREAT, so that a deleted journal is not recreated without
 * its checkpoint.
 */
const APPEND = constants.O_WRONLY | constants.O_APPEND;

/** Performs the journal effects of effects.ts on the files in one directory. */
export class JournalFiles {
  readonly #directory: string;
  /** Describes the latest failure or corruption. */
  problem: string | null = null;

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** Resolves to the effect's result, or to null if it has none. Never rejects. */
  async perform(effect: JournalEffect): Promise<EffectResult | null> {
    try {
      return await this.#perform(effect);
    } catch (error) {
      const code = errorCode(error);
      if (effect.kind === 'journal-delete') return null;
      if (effect.kind === 'journal-create' && code === 'EEXIST') {
        return { kind: 'journal-created', created: 'exists' };
      }
      if (effect.kind === 'journal-read' && code === 'ENOENT') {
        return { kind: 'journal-read', entries: [] };
      }
      this.problem = `Cannot access the journal in ${this.#directory} (${code})`;
      const isWrite = effect.kind === 'journal-write' || effect.kind === 'journal-checkpoint';
      return isWrite ? { kind: 'journal-written', ok: false } : { kind: 'journal-failed' };
    }
  }

  /**
   * Returns true if the file that a primary would replay is corrupt. Unlike the primary's recovery,
   * which first creates the file of its epoch, this changes nothing.
   */
  async isCorrupt(): Promise<boolean> {
    const effect = effectId(0);
    const listed = await this.perform({ kind: 'journal-list', effect });
    const epochs = listed?.kind === 'journal-list' ? listed.epochs : [];
    for (const epoch of epochs.toSorted((a, b) => b - a)) {
      const result = await this.perform({ kind: 'journal-read', effect, epoch });
      const isEmpty = result?.kind === 'journal-read' && result.entries.length === 0;
      if (!isEmpty) return result?.kind === 'journal-corrupt';
    }
    return false;
  }

  async #perform(effect: JournalEffect): Promise<EffectResult | null> {
    switch (effect.kind) {
      case 'journal-list': {
        // Reading synchronously keeps this process's own deletions from interleaving.
        const matches = readdirSync(this.#directory).map((name) => FILE_NAME.exec(name));
        const epochs = matches.flatMap((match) => (match && !match[2] ? [Number(match[1])] : []));
        return { kind: 'journal-list', epochs: epochs.map(asEpoch) };
      }
      case 'journal-create':
        await writeFile(this.#pathOf(effect.epoch), '', { flag: 'wx', flush: true });
        await syncDirectory(this.#directory);
        return { kind: 'journal-created', created: 'created' };
      case 'journal-read':
        return await this.#read(this.#pathOf(effect.epoch));
      case 'journal-checkpoint':
        await replaceFile(this.#pathOf(effect.epoch), encodeRecord(effect.entries));
        return { kind: 'journal-written', ok: true };
      case 'journal-write': {
        const record = encodeRecord(effect.entries);
        await writeFile(this.#pathOf(effect.epoch), record, { flag: APPEND, flush: true });
        return { kind: 'journal-written', ok: true };
      }
      case 'journal-delete':
        for (const name of await readdir(this.#directory)) {
          const isOld = Number(FILE_NAME.exec(name)?.[1]) < effect.before;
          if (isOld) await rm(join(this.#directory, name), { force: true });
        }
        return null;
      default:
        return unreachable(effect);
    }
  }

  async #read(path: string): Promise<EffectResult> {
    const data = await readFile(path);
    const records = split(data, '\n').map(decodeRecord);
    const bad = records.indexOf(null);
    // A crash can tear only the last write, so a bad record before a good one means corruption. So
    // does a bad first record: it is the checkpoint of the primary's state, which was written
    // atomically.
    const lacksCheckpoint = data.length > 0 && !records[0];
    if (lacksCheckpoint || (bad >= 0 && records.slice(bad).some((record) => record !== null))) {
      this.problem = `The journal ${path} is corrupt at record ${Math.max(bad, 0) + 1}`;
      return { kind: 'journal-corrupt' };
    }
    const entries: JournalEntry[] = [];
    for (const [index, record] of records.entries()) {
      // A record with the right checksum is not torn, so it must be valid even if it is the last.
      for (const json of record ?? []) {
        const entry = v.safeParse(journalEntrySchema, json, { abortEarly: true });
        if (!entry.success) {
          const field = v.getDotPath(entry.issues[0]);
          const reason =
            field === null ? 'an entry is malformed' : `an entry has no valid "${field}"`;
          this.problem = `The journal ${path} is corrupt at record ${index + 1}: ${reason}`;
          return { kind: 'journal-corrupt' };
        }
        entries.push(entry.output);
      }
    }
    return { kind: 'journal-read', entries };
  }

  #pathOf(epoch: Epoch): string {
    return join(this.#directory, `epoch-${epoch}`);
  }
}

/** Entries are encoded one by one, because a checkpoint can exceed the length of a string. */
function encodeRecord(entries: readonly JournalEntry[]): Buffer {
  const body = Buffer.concat(entries.map((entry) => Buffer.from(`\t${JSON.stringify(entry)}`)));
  return Buffer.concat([Buffer.from(`\n${checksumOf(body)}`), body, Buffer.from('\n')]);
}

/** Returns the entries of a record before their validation, or null if its checksum is wrong. */
function decodeRecord(line: Buffer): unknown[] | null {
  const body = line.subarray(CHECKSUM_LENGTH);
  if (line.toString('latin1', 0, CHECKSUM_LENGTH) !== checksumOf(body)) return null;
  return split(body, '\t').map((entry) => parseJson(entry.toString()));
}

function checksumOf(body: Buffer): string {
  return sha256Of(body).slice(0, CHECKSUM_LENGTH);
}

/** Returns the non-empty pieces between separators. */
function split(data: Buffer, separator: string): Buffer[] {
  const pieces: Buffer[] = [];
  for (let start = 0; start < data.length;) {
    const found = data.indexOf(separator, start);
    const end = found < 0 ? data.length : found;
    if (end > start) pieces.push(data.subarray(start, end));
    start = end + 1;
  }
  return pieces;
}
