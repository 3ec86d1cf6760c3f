/** Groups the events of a run by the step of the protocol that they repeat, such as all heartbeats on a link. */
import type { Trigger } from './triggers.ts';

/** The most message types on one link. A field with more distinct strings holds data, such as a request id. */
const TYPES_MAX = 16;

/** Returns the repetitions of each step. The steps and their repetitions are in the order of time. */
export function groupBySteps(triggers: readonly Trigger[]): Trigger[][] {
  const dataFields = findDataFields(triggers);
  const steps = new Map<string, Trigger[]>();
  for (const trigger of triggers) {
    const link = linkOf(trigger);
    const types = trigger.labels.filter(([field]) => !dataFields.has(`${link} ${field}`));
    const step = [link, ...types.map(([, text]) => text)].join(' ');
    const repetitions = steps.get(step) ?? [];
    repetitions.push(trigger);
    steps.set(step, repetitions);
  }
  return [...steps.values()];
}

/** Returns the fields that hold data rather than a message type, as keys of the form `link field`. */
function findDataFields(triggers: readonly Trigger[]): Set<string> {
  const textsByField = new Map<string, Set<string>>();
  const dataFields = new Set<string>();
  for (const trigger of triggers) {
    for (const [field, text] of trigger.labels) {
      const key = `${linkOf(trigger)} ${field}`;
      const texts = textsByField.get(key) ?? new Set();
      textsByField.set(key, texts.add(text));
      if (texts.size > TYPES_MAX) dataFields.add(key);
    }
  }
  return dataFields;
}

function linkOf({ kind, node, peer }: Trigger): string {
  return `${kind} ${node} ${peer}`;
}
