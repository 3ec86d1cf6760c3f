// The hint for a CSV field that does not fit its column. It names one change, after which the field
// is read with its value. Other rows may need a further change, but the types only get wider.
import { BOOLEAN } from '../types/numbers.ts';
import { asString, declareAs, suggestSpelling } from '../types/spelling-hints.ts';
import { createTextParser } from '../types/spellings.ts';
import { BYTES } from '../types/strings.ts';
import { canWiden, findWiderType } from '../types/widen.ts';
import { isEscapedText } from './escaped-text.ts';
import type { CheckedCsvOptions, CsvColumn } from './options.ts';

/**
 * Only these are offered as spellings of null. Any other word may be a value, which `nulls` would
 * lose.
 */
export const USUAL_NULL: RegExp =
  /^(?:|#?n\/?a|null|\(null\)|nil|none|missing|unknown|\\N|-+|\?|\.)$/i;

/** A field that does not fit. `spelling` differs from `text` if the field has escapes. */
export interface RefusedField {
  readonly text: string;
  readonly spelling: string;
  readonly isQuoted: boolean;
}

/** Returns the hint, or null if the hint of the column's type applies. */
export function suggestFix(
  column: CsvColumn,
  field: RefusedField,
  options: CheckedCsvOptions,
): string | null {
  const { type, name } = column;
  const { text, spelling, isQuoted } = field;
  const { nulls, header, trim } = options;
  const canBeNull = !(type.isText && isQuoted);
  if (!header && text === name) return 'If the files start with a header, set `header: true`.';
  // NaN may be a value in a column of floats, unless that column expects nulls.
  const isMissingNumber = /^nan$/i.test(spelling) && (column.isNullable || !type.roundsFractions);
  if (canBeNull && (nulls.includes(spelling) || USUAL_NULL.test(spelling) || isMissingNumber))
    return suggestNull(column, spelling, nulls);

  const trimmed = text.trim();
  const fitsTrimmed =
    createTextParser(type, options)(trimmed) !== undefined || nulls.includes(trimmed);
  const spellingHint = fitsTrimmed ? undefined : suggestSpelling(column, trimmed, options);
  if (trimmed !== text && (fitsTrimmed || spellingHint !== undefined)) {
    // `trim` does not help here, but `decimalMark` reads a padded number.
    if (trim || isQuoted || isEscapedText(options))
      return (
        suggestSpelling(column, text, options) ??
        `The field has whitespace around it. To remove that, ${asString(column)}.`
      );
    const hint = 'To remove the whitespace around the fields of all columns, set `trim: true`.';
    return spellingHint === undefined ? hint : `${hint} ${spellingHint}`;
  }
  if (spellingHint !== undefined) return spellingHint;

  if (type === BOOLEAN)
    return `A boolean is true, t, yes, y or 1, or false, f, no, n or 0. For other spellings, ${asString(column)}.`;
  if (type === BYTES) {
    const call = text.startsWith('\\x') ? " with `Buffer.from(text.slice(2), 'hex')`" : '';
    return `Bytes are Base64 in text. For another encoding, ${asString(column)}${call}.`;
  }
  if (!canWiden(type)) return null;
  const wider = findWiderType(type, text);
  if (wider === undefined) return `Correct the input, or ${asString(column)}.`;
  return `To read this value, ${declareAs(wider.name, column)}.`;
}

/** Gives all of `nulls`, because a list with only the new spelling would replace the default. */
function suggestNull(
  { type, isNullable }: CsvColumn,
  spelling: string,
  nulls: readonly string[],
): string {
  const list = [...nulls, spelling].map((each) => JSON.stringify(each)).join(', ');
  const steps = [
    ...(isNullable ? [] : [`declare the column as '${type.name}?'`]),
    ...(nulls.includes(spelling)
      ? []
      : [`set \`nulls: [${list}]\`, which applies to every ? column`]),
  ];
  return `If the field means null, ${steps.join(', and ')}. Otherwise correct the input.`;
}
