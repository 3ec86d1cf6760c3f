// Keys that are equal in meaning should be equal in bytes. Meaning cannot be decided, so this warns
// of two keys that have the same canonical form.
import { compareStrings, parseJson } from '@lisping/core';
import type { Pair } from '../harness.ts';
import { describeRecords, type InputRecord } from '../records.ts';
import { passed, property, skipped, type Property } from './invariance.ts';

/** A step toward the canonical form of the strings in a key. */
interface Rule {
  readonly differsIn: string;
  readonly fix: string;
  readonly apply: (text: string) => string;
  /** Running text has "The" and "the", or "1" and "01", which a word count may well keep apart. */
  readonly onlyForFields?: true;
}

const RULES: readonly Rule[] = [
  {
    differsIn: 'the order of properties',
    fix: 'Set `key: json()`, which sorts properties, and emit the object itself',
    apply: (text) => (text.includes('":') ? canonical(parseJson(text) ?? text, String) : text),
  },
  {
    differsIn: 'Unicode normalization',
    fix: 'Call normalize() on the text of the key in map()',
    apply: (text) => text.normalize(),
  },
  {
    differsIn: 'surrounding whitespace',
    fix: 'Call trim() on the text of the key in map()',
    apply: (text) => text.trim(),
    onlyForFields: true,
  },
  {
    differsIn: 'case',
    fix: 'Call toLowerCase() on the text of the key in map()',
    apply: (text) => text.toLowerCase(),
    onlyForFields: true,
  },
  {
    differsIn: 'how a number is written',
    fix: 'Convert the field with Number() in map() before it becomes part of the key',
    apply: (text) => (/^[+-]?\d{1,15}(\.\d{1,15})?$/.test(text) ? String(Number(text)) : text),
    onlyForFields: true,
  },
];

export const keyEquality: Property = property('key-equality', (subject) => {
  if (subject.reduces === 0) return skipped('The job is map-only');
  const keys = new Map<string, { readonly pair: Pair; readonly record: InputRecord }>();
  let areFields = true;
  for (const record of subject.records) {
    const pairs = subject.pairsOf(record);
    areFields &&= pairs.length <= 1;
    for (const pair of pairs)
      if (!keys.has(pair.keyBytes)) keys.set(pair.keyBytes, { pair, record });
  }
  for (const { differsIn, fix, apply, onlyForFields } of RULES) {
    if (onlyForFields && !areFields) continue;
    const seen = new Map<string, string>();
    for (const [keyBytes, second] of keys) {
      if (!isData(second.pair.key)) continue;
      const form = canonical(second.pair.key, apply);
      const first = keys.get(seen.get(form) ?? keyBytes)!;
      seen.set(form, keyBytes);
      if (first === second) continue;
      const [a, b] = [first, second].map(({ pair }) => JSON.stringify(pair.key));
      return {
        status: 'warning',
        message: `The keys ${a} and ${b} differ only in ${differsIn}, but are reduced separately`,
        hint: `Keys are grouped by their bytes. ${fix}, unless these keys are meant to differ.`,
        counterexample: {
          records: describeRecords([...new Set([first.record, second.record])]),
          outputs: [],
        },
      };
    }
  }
  return passed('No two keys look like spellings of the same key');
});

/** Returns JSON with sorted properties, after applying a rule to each string. */
function canonical(key: unknown, apply: Rule['apply']): string {
  return JSON.stringify(key, (_name, item: unknown) => {
    if (typeof item === 'string') return apply(item);
    if (typeof item !== 'object' || item === null || Array.isArray(item)) return item;
    return Object.fromEntries(Object.entries(item).sort(([a], [b]) => compareStrings(a, b)));
  });
}

/** Returns whether JSON represents the key faithfully. */
function isData(key: unknown): boolean {
  if (typeof key !== 'object')
    return typeof key === 'string' || typeof key === 'boolean' || Number.isFinite(key);
  if (key === null) return true;
  const isPlain = Array.isArray(key) || Object.getPrototypeOf(key) === Object.prototype;
  return isPlain && Object.values(key).every(isData);
}
