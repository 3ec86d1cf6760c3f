// A form of JSON whose numbers sort by value. Each number is replaced by `#` and the 16 digits of
// `sortableNumber()`, and all other text stays as it is.
//   ["a",9] ["a",#c022000000000000]   ["a",10] ["a",#c024000000000000]
//
// Like a digit, `#` sorts after the quote of a string, and before the start of any other value.
import { decodeUtf8 } from '../bytes/native-text.ts';
import { writeUtf8 } from '../bytes/utf8-encode.ts';
import { builtIn, type BuiltInCodec } from './codec.ts';
import { JSON_STRING_OR_NUMBER, replaceJsonTokens } from './json-tokens.ts';
import { encodeJson, encodeJsonKey, parseJson } from './json.ts';
import { decodeSortableNumber, encodeSortableNumber } from './sortable-number.ts';

const MARK = '#';
const STRING_OR_SORTABLE_NUMBER = /"|#[0-9a-f]{16}/g;

function toSortable(json: string): string {
  return replaceJsonTokens(json, JSON_STRING_OR_NUMBER, (token) =>
    token.startsWith('"') ? token : MARK + encodeSortableNumber(Number(token)),
  );
}

function parseSortable(sortable: string): unknown {
  if (sortable.startsWith(MARK)) return decodeSortableNumber(sortable.slice(1));
  const json = replaceJsonTokens(sortable, STRING_OR_SORTABLE_NUMBER, (token) =>
    token.startsWith('"') ? token : String(decodeSortableNumber(token.slice(1))),
  );
  return parseJson(json);
}

/** Accepts the same data as `json()`, and restores it in the same way. */
export const SORTABLE_JSON: BuiltInCodec<unknown> = builtIn(
  {
    encode: (value) => toSortable(encodeJson(value)),
    decode: (bytes) => parseSortable(decodeUtf8(bytes)),
  },
  {
    name: 'sortableJson',
    missing: 'empty',
    write(out, value, role) {
      const json = role === 'key' ? encodeJsonKey(value) : encodeJson(value);
      writeUtf8(out, toSortable(json));
    },
    read: (bytes, start, end) => parseSortable(decodeUtf8(bytes, start, end)),
  },
);
