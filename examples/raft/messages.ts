// What the servers and the clients of the replicated store send to each other.
import type { KeyValueCall } from 'lisping/sim';

export const SERVERS = ['a', 'b', 'c'] as const;
export const MILLISECOND = 1000;

export type Command = Extract<KeyValueCall<string>, { kind: 'read' | 'write' }>;
/** The value that was read. It is null for a write, and for a key that is absent. */
export type Result = string | null;

/** A client numbers its commands, so that the servers apply a retried one only once. */
export interface Entry {
  readonly term: number;
  readonly client: string;
  readonly id: number;
  readonly command: Command;
}

/** Identifies a log by its last entry. Both numbers are 0 for an empty log. */
export type Position = readonly [index: number, term: number];

export type Message =
  | { kind: 'campaign'; term: number; last: Position }
  | { kind: 'vote'; term: number }
  | { kind: 'append'; term: number; after: Position; entries: Entry[]; commit: number }
  | { kind: 'accept'; term: number; index: number }
  | { kind: 'reject'; term: number; commit: number }
  | { kind: 'request'; id: number; command: Command }
  | { kind: 'reply'; id: number; result: Result };
