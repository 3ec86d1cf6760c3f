/**
 * Formats records for display. A record is one event of a run's trace, identified by its index.
 */
import type { Shape } from '../format/report.ts';
import { nodeName, shapeOf, textOf, type Run } from './model.ts';

/** Describes a record without naming its node: `sends assign map-3/1.0 to replica-7`. */
export function describeRecord(run: Run, record: number): string {
  const peer = nodeName(run, run.peer[record]);
  const subject = textOf(run, run.subject[record]);
  const detail = textOf(run, run.detail[record]);
  return describeEvent(shapeOf(run, record), peer, subject, detail);
}

/** Returns the words that the descriptions of all records of one kind share, such as `sends`. */
export function describeShape(shape: Shape): string {
  return describeEvent(shape, '', '', '');
}

function describeEvent(
  [event, what, fate]: Shape,
  peer: string,
  subject: string,
  detail: string,
): string {
  const suffix = detail === '' ? '' : `: ${detail}`;
  switch (event) {
    case 'sent':
      return `sends ${join(what, subject)} to ${peer}${suffix}${fateText(fate)}`;
    case 'delivered':
      return `receives ${join(what, subject)} from ${peer}${suffix}`;
    case 'undelivered':
      return `is down and misses ${join(what, subject)} from ${peer}`;
    case 'began':
      return `begins ${join(what, subject)}${what === 'fetch' ? ` from ${peer}` : ''}`;
    case 'completed':
      return `${join(what, subject)}${what === 'fetch' ? ` from ${peer}` : ''} completed${suffix}`;
    case 'dropped':
      return `${what === 'abandon' ? 'abandons' : 'discards'} ${subject}`;
    case 'lost':
      return what === 'output' ? `has lost the output of ${subject}` : `has lost ${subject}`;
    case 'executed':
      return `executed ${subject}${suffix}`;
    case 'store':
      return `${join(what, subject)} at the store${suffix}`;
    case 'scoreboard':
      return `marks ${peer} as ${what} (${detail})`;
    case 'note':
    case 'fault':
    case 'repaired':
      return detail;
    case 'attempt':
      return `${subject} ${what}${suffix}`;
    case 'journal':
      return `journals ${detail}`;
    case 'started':
      return what === '' ? join(event, detail) : `${what}${suffix}`;
    case 'healed':
      return 'fault injection ends';
    case 'timer':
      return `timer ${detail} fires`;
    default:
      return join(event, detail);
  }
}

function join(...text: readonly string[]): string {
  return text.filter((word) => word !== '').join(' ');
}

/** Describes what the network did to a message. The text is empty for a normal delivery. */
function fateText(fate: string): string {
  switch (fate) {
    case 'lost':
      return ' (dropped)';
    case 'cut':
      return ' (blocked by a partition)';
    case 'duplicate':
      return ' (duplicate)';
    default:
      return '';
  }
}
