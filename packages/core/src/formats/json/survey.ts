// Reads a JSON file for `FormatContext.onSimilarFields`, instead of for its rows. The first MiB
// gives the undeclared fields. The rest is searched only for the declared fields that they
// resemble, so that a field which is only rare is found.
import { parseJson, type FormatContext } from '@lisping/core';
import type { LineReader } from '../lines/line-format.ts';
import { HEAD_BYTES } from './rows.ts';
import type { FieldPair, SimilarFields } from './similar-fields.ts';

export function createSurveyReader(
  fields: SimilarFields,
  { base, onSimilarFields }: FormatContext,
): LineReader {
  let pairs: FieldPair[] | undefined;
  const findPairs = (): FieldPair[] => (pairs ??= fields.find(base, () => true));
  const end = (): void =>
    onSimilarFields?.(
      findPairs().map(({ field, key }) => ({
        path: field.path,
        key,
        isPresent: fields.has(field),
      })),
    );
  const line = (text: string, offset: number): void => {
    if (offset < HEAD_BYTES) return fields.add(parseJson(text), true);
    const sought = findPairs().filter(({ field }) => !fields.has(field));
    if (sought.length === 0) return end();
    // A line can have a field only if it spells the name, or has an escape.
    if (text.includes('\\') || sought.some(({ field }) => text.includes(field.name)))
      fields.add(parseJson(text), false);
  };
  return { line, invalidLine: line, end };
}
