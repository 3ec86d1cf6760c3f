// Removes the values of `--env` from the texts of a report. A program can put a value into an error
// message, a counter's name or its output, as when a failed request quotes its URL.
import { mayBeSecret } from '@lisping/runtime/host';
import type { Report } from '@lisping/sim/report';
import { escapeControls, escapeRecord } from '../render/terminal/escape.ts';

/** A shorter value, such as `1`, would match all kinds of unrelated text. */
const MIN_LENGTH = 4;

/** The fields that hold no text from the program, and that the page or a shell needs unchanged. */
const KEPT_FIELDS = new Set([
  'version',
  'verdict',
  'code',
  'status',
  'role',
  'kind',
  'what',
  'node',
  'nodes',
  'shapes',
  'recordRows',
  'barRows',
  'command',
  'commands',
]);

/** Returns the report with `$NAME` in place of the value of each variable. */
export function hideSecrets(report: Report, env: Readonly<Record<string, string>>): Report {
  const secrets = Object.entries(env)
    .filter(([name, value]) => mayBeSecret(name) && value.length >= MIN_LENGTH)
    .flatMap(([name, value]) => spellingsOf(value).map((spelling) => ({ name, spelling })))
    // One value may contain another.
    .sort((a, b) => b.spelling.length - a.spelling.length);
  if (secrets.length === 0) return report;
  const hide = (text: string): string =>
    secrets.reduce((rest, { name, spelling }) => replaceValue(rest, spelling, `$${name}`), text);
  return mapTexts(report, hide) as Report; // only strings have changed
}

/** Returns a value as it is, and as JSON, a URL and Lisping's messages escape it. */
function spellingsOf(value: string): string[] {
  const inJson = JSON.stringify(value).slice(1, -1);
  const inUrl = encodeURIComponent(Buffer.from(value).toString()); // it rejects lone surrogates
  return [...new Set([value, inJson, inUrl, escapeControls(value), escapeRecord(value)])];
}

/** Also replaces the start of `value` where a long text was cut off with an ellipsis. */
function replaceValue(text: string, value: string, replacement: string): string {
  const pieces = text.split(value).join(replacement).split('…');
  const replaceEnd = (piece: string): string => {
    for (let length = Math.min(value.length, piece.length); length >= MIN_LENGTH; length--)
      if (piece.endsWith(value.slice(0, length))) return piece.slice(0, -length) + replacement;
    return piece;
  };
  return [...pieces.slice(0, -1).map(replaceEnd), pieces.at(-1)].join('…');
}

/** Applies `change` to the strings in plain data. `field` is the name under which `data` lies. */
function mapTexts(data: unknown, change: (text: string) => string, field = ''): unknown {
  if (KEPT_FIELDS.has(field)) return data;
  if (typeof data === 'string') return change(data);
  if (typeof data !== 'object' || data === null) return data;
  if (Array.isArray(data)) return data.map((item) => mapTexts(item, change));
  return Object.fromEntries(
    Object.entries(data).map(([key, value]) =>
      field === 'counters' ? [change(key), value] : [key, mapTexts(value, change, key)],
    ),
  );
}
