// Carries warnings through Hadoop's counters, of which a job may have only 120, with short names.
// Every task reports its counts. Only the first mapper and reducer add their descriptions, in
// pieces.
//
// Within Lisping, a warning is a counter whose name has the warning's kind, a space, and a
// description of any length. For Hadoop, the name is cut at the space. The description is encoded
// as base64url, and its pieces become the names of extra counters, such as
// `lisping.text.map.KIND.0.PIECE`. The client joins them again.
import { compareStrings, warningKindOf, type Counters } from '@lisping/core';

const PIECE = /^lisping\.text\.(map|reduce)\.([\w.]+)\.\d+\.([\w-]+)$/;
/** With its prefix, a piece fits the 182 characters of a counter's group and name. */
const PIECE_LENGTH = 116;
const MAX_PIECES = 10;

/**
 * Shortens the names of a task's warning counters. The result has at most `limit` counters, if it
 * can.
 */
export function packWarnings(
  counters: Counters,
  { kind, task }: { readonly kind: 'map' | 'reduce'; readonly task: number },
  limit: number,
): Counters {
  const packed: [string, number][] = [];
  let room = task === 0 ? Math.min(MAX_PIECES, limit - Object.keys(counters).length) : 0;
  for (const [name, n] of Object.entries(counters)) {
    const warning = warningKindOf(name);
    const at = name.indexOf(' ');
    packed.push([warning === null ? name : name.slice(0, at), n]);
    if (warning === null) continue;
    const text = Buffer.from(name.slice(at + 1)).toString('base64url');
    const pieces = Math.ceil(text.length / PIECE_LENGTH);
    if (pieces > room) continue;
    room -= pieces;
    for (let index = 0; index < pieces; index++) {
      const piece = text.slice(index * PIECE_LENGTH, (index + 1) * PIECE_LENGTH);
      packed.push([`lisping.text.${kind}.${warning}.${index}.${piece}`, 1]);
    }
  }
  return Object.fromEntries(packed);
}

/** Reverses {@link packWarnings} for the totals of a job. A warning may lack its description. */
export function unpackWarnings(totals: Counters): Counters {
  const texts = new Map<string, string>();
  for (const name of Object.keys(totals).sort(compareStrings)) {
    const [, kind, warning, piece] = PIECE.exec(name) ?? [];
    if (piece !== undefined)
      texts.set(`${kind} ${warning}`, (texts.get(`${kind} ${warning}`) ?? '') + piece);
  }
  const entries = Object.entries(totals).filter(([name]) => !PIECE.test(name));
  return Object.fromEntries(
    entries.map(([name, n]) => {
      const warning = warningKindOf(name);
      const text = texts.get(`map ${warning}`) ?? texts.get(`reduce ${warning}`);
      return [
        text === undefined ? name : `${name} ${Buffer.from(text, 'base64url').toString()}`,
        n,
      ];
    }),
  );
}
