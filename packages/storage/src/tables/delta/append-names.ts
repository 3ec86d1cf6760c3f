// Records the names of appends in a Delta Lake table. A run with `--append NAME` "takes" its name,
// and a later run with a taken name is skipped.
//
// The names are `txn` actions, since a checkpoint keeps nothing else for a writer. Such an action
// has only a text, its `appId`, and a number, its `version`. The digest of the append's input is
// too long for the number, so a second action holds it, and the same number links the two:
//
//   appId                      version
//   lisping:monday             5764607523034234880    taken
//   lisping-input:DIGEST       5764607523034234880
//   lisping:sunday             123456                 taken, with a digest that is this number
//   lisping:saturday           0                      taken, without a digest
//   lisping:tuesday            -1                     freed by a restore
import { createHash } from 'node:crypto';
import type { AppendNames } from '../lake-table.ts';
import type { Action } from './actions.ts';
import type { Snapshot } from './log.ts';

const NAME_PREFIX = 'lisping:';
const DIGEST_PREFIX = 'lisping-input:';
/** Every link has this bit, and no digest that is a number is as large. */
const LINK_BIT = 2n ** 62n;

/** Returns the actions that take a name. */
export function takeAppendName(name: string, inputDigest: string | null): Action[] {
  if (inputDigest === null || /^\d+$/.test(inputDigest))
    return [transactionAction(NAME_PREFIX + name, BigInt(inputDigest ?? 0))];
  const hash = createHash('sha256').update(inputDigest).digest().readBigUInt64BE();
  const link = LINK_BIT + (hash % LINK_BIT);
  return [
    transactionAction(NAME_PREFIX + name, link),
    transactionAction(DIGEST_PREFIX + inputDigest, link),
  ];
}

/** Returns the action with which a restore frees a name, since the log cannot delete a `txn`. */
export function freeAppendName(name: string): Action {
  return transactionAction(NAME_PREFIX + name, -1n);
}

function transactionAction(appId: string, version: bigint): Action {
  return { txn: { appId, version, lastUpdated: BigInt(Date.now()) } };
}

/** Returns true if a version records a name, either as taken or as freed. */
export function knowsAppendName({ transactions }: Snapshot, name: string): boolean {
  return transactions.has(NAME_PREFIX + name);
}

/** Returns the names of the appends that a version has. */
export function appendNamesOf({ transactions }: Snapshot): AppendNames {
  const withPrefix = (prefix: string): { text: string; version: bigint }[] =>
    [...transactions.values()]
      .filter(({ appId }) => appId.startsWith(prefix))
      .map(({ appId, version }) => ({ text: appId.slice(prefix.length), version }));
  const linked = new Map(withPrefix(DIGEST_PREFIX).map(({ text, version }) => [version, text]));
  const digestOf = (version: bigint): string | null => {
    if (version >= LINK_BIT) return linked.get(version) ?? null;
    return version === 0n ? null : String(version);
  };
  const taken = withPrefix(NAME_PREFIX).filter(({ version }) => version >= 0n);
  return new Map(taken.map(({ text, version }) => [text, digestOf(version)]));
}
