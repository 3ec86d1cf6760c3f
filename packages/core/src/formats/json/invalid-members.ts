// Finds out whether the invalid bytes of a JSON record can affect its row.
import { findJsonTokens } from '@lisping/core';
import { INVALID_MARK } from '../text/marked-text.ts';
import { childrenOf, type Field } from '../types/column-type.ts';

/** The start of a string, or a colon. */
const TOKEN = /[":]/g;

/**
 * Returns whether a name with invalid bytes may be that of a field that the program reads. The
 * field `größe` would otherwise be null in a record that spells it in another encoding.
 */
export function mayHideField(marked: string, fields: readonly Field[]): boolean {
  const tokens = findJsonTokens(marked, TOKEN);
  const names = tokens.filter((_, at) => tokens[at + 1] === ':');
  if (!names.some((name) => name.includes(INVALID_MARK))) return false;
  const found = new Set(names.map((name): unknown => JSON.parse(name)));
  const isHidden = (field: Field): boolean =>
    (/\P{ASCII}/u.test(field.name) && !found.has(field.name)) || childrenOf(field).some(isHidden);
  return fields.some(isHidden);
}
