// Warns of keys that look like two spellings of one key, such as "Oslo" and "oslo". The shuffle
// groups by bytes, so they are reduced separately. Two keys are suspect if a rule, such as
// lowercasing, makes them equal, or if `reduce` itself writes both with the same spelling.
import { compareStrings, isStruct, isTangled, parseJson } from '@lisping/core';
import { finalOutcome } from '../harness/downstream.ts';
import { keyText, watchingReduce, type Pair, type Subject } from '../harness/harness.ts';
import { describeRecords, type InputRecord } from '../records.ts';
import { passed, property, skipped, type Finding, type Property } from './invariance.ts';

/** A step toward the canonical form of the strings in a key. */
interface Rule {
  readonly differsIn: string;
  readonly fix: string;
  readonly apply: (text: string) => string;
  /**
   * Applies the rule only if no record emits several pairs, which suggests that keys are fields
   * rather than words. Running text has "The" and "the", or "1" and "01", which a word count may
   * well keep apart.
   */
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
  const merged = mergedByReduce(subject);
  if (merged !== null) return merged;
  const keys = new Map<string, { readonly pair: Pair; readonly record: InputRecord }>();
  let areFields = true;
  for (const record of subject.records) {
    const pairs = subject.pairsOf(record);
    areFields &&= pairs.length <= 1;
    for (const pair of pairs) keys.getOrInsert(pair.keyBytes, { pair, record });
  }
  for (const { differsIn, fix, apply, onlyForFields } of RULES) {
    if (onlyForFields && !areFields) continue;
    const seen = new Map<string, string>();
    for (const [keyBytes, second] of keys) {
      if (isTangled(second.pair.key) || !isData(second.pair.key)) continue;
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

/** Returns text without its case and its whitespace. */
export function loosely(text: string): string {
  return text.toLowerCase().replaceAll(/\s/g, '');
}

/**
 * Finds two keys that differ in case or whitespace, and for which `reduce` emits the same spelling.
 */
export function mergedByReduce(subject: Subject): Finding | null {
  const { job, records, later = [] } = subject;
  const plan = { splits: [records], reduces: 1 };
  /** The first key that was emitted with each spelling. */
  const seen = new Map<string, { readonly text: string; readonly keyBytes: string }>();
  let found: { readonly texts: string[]; readonly keys: string[]; spelling: string } | undefined;
  const watched = watchingReduce(plan, ({ key, keyBytes }, [emitted, value]) => {
    if (found !== undefined || isTangled([emitted, value])) return false;
    const text = keyText(job, key);
    const inKey = fieldsOf(emitted);
    const inValue = fieldsOf(value);
    const spellings = fieldsOf(text).map((field) =>
      // An output that also keeps the original spelling tells the keys apart.
      inKey.includes(field) || inValue.includes(field)
        ? field
        : inKey.find((other) => loosely(other) === loosely(field)),
    );
    if (spellings.includes(undefined)) return false;
    const id = JSON.stringify([loosely(text), spellings]);
    const first = seen.getOrInsert(id, { text, keyBytes });
    if (first.keyBytes === keyBytes || first.text === text) return false;
    const spelling = spellings.join(', ');
    found = { texts: [first.text, text], keys: [first.keyBytes, keyBytes], spelling };
    return false;
  });
  subject.run(watched);
  if (found === undefined) return null;
  const { texts, keys, spelling } = found;
  const outputOf = (some: readonly string[]) =>
    subject.run(watchingReduce(plan, ({ keyBytes }) => some.includes(keyBytes)));
  const finalLines = (some: readonly string[]): number =>
    finalOutcome(subject, outputOf(some)).lines.length;
  const isMergedLater =
    job.kind === 'dataset'
      ? later.some(({ links }) => links?.operators?.groupsByKey)
      : later.length > 0 && finalLines(keys) === 1;
  if (isMergedLater) return null;
  const [a, b, both] = [...texts, spelling].map((text) => JSON.stringify(text));
  const causes = keys.flatMap(
    (key) =>
      records.find((each) => subject.pairsOf(each).some(({ keyBytes }) => keyBytes === key)) ?? [],
  );
  return {
    status: 'warning',
    message: `The keys ${a} and ${b} differ only in case or whitespace. They are reduced separately, but both are written as ${both}`,
    hint: `Keys are grouped by their bytes, so the output has that key twice. Normalize the key ${job.kind === 'dataset' ? 'before groupBy() or distinct()' : 'in map(), not in reduce()'}, as with toLowerCase() or trim().`,
    counterexample: { records: describeRecords([...new Set(causes)]), outputs: [] },
  };
}

/** Returns the strings in a key or an output, which may be JSON text or a line with tabs. */
function fieldsOf(item: unknown): string[] {
  if (typeof item !== 'string') {
    const isComposite = typeof item === 'object' && item !== null && !ArrayBuffer.isView(item);
    return isComposite ? Object.values(item).flatMap(fieldsOf) : [];
  }
  const parsed = /^[[{"]/.test(item) ? parseJson(item) : undefined;
  return parsed === undefined || parsed === null || isTangled(parsed)
    ? item.split('\t')
    : fieldsOf(parsed);
}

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
  const isPlain = Array.isArray(key) || isStruct(key);
  return isPlain && Object.values(key).every(isData);
}
