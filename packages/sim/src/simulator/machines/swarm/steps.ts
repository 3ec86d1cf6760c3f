/**
 * Groups the events of a run by the step of the protocol that they repeat, such as all heartbeats
 * on a link. Two events are the same step if they have the same nodes, and the same strings in
 * those top-level fields that name a type.
 */
import { isPlainObject, type PlainObject } from '../plain-data.ts';
import { kindOf } from '../protocol.ts';
import type { Trigger } from './triggers.ts';

/**
 * The most message types on one link. A field with more distinct strings holds data, such as a
 * request id.
 */
const TYPES_MAX = 16;

/** Returns the repetitions of each step, in the order of time. */
export function groupBySteps(triggers: readonly Trigger[]): Trigger[][] {
  const ofKinds = splitBy([triggers], ({ kind }) => kind);
  const ofNodes = splitBy(ofKinds, ({ node }) => node);
  return splitBy(ofNodes, ({ peer }) => peer).flatMap(splitByType);
}

/** Divides each group into smaller ones, whose triggers have equal keys. */
function splitBy(
  groups: readonly (readonly Trigger[])[],
  keyOf: (trigger: Trigger) => unknown,
): Trigger[][] {
  return groups.flatMap((group) => [...Map.groupBy(group, keyOf).values()]);
}

function splitByType(link: Trigger[]): Trigger[][] {
  let steps = [link];
  for (const field of typeFields(link)) {
    steps = splitBy(steps, ({ content }) => {
      const value = fieldsOf(content)[field];
      return typeof value === 'string' ? value : null;
    });
  }
  return steps;
}

/** Returns the fields that hold one of a few strings. */
function typeFields(link: readonly Trigger[]): string[] {
  const textsByField = new Map<string, Set<string>>();
  for (const { content } of link) {
    const fields = fieldsOf(content);
    for (const field in fields) {
      const text = fields[field];
      if (typeof text !== 'string') continue;
      textsByField.getOrInsertComputed(field, () => new Set()).add(text);
    }
  }
  return [...textsByField].filter(([, texts]) => texts.size <= TYPES_MAX).map(([field]) => field);
}

/** Content that is no object, such as `['vote', 3]`, has its kind as its only field. */
function fieldsOf(content: unknown): PlainObject {
  return isPlainObject(content) ? content : { kind: kindOf(content) };
}
