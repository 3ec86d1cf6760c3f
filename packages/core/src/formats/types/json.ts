// The type `json`, whose values are the texts of JSON values of any shape. Formats other than JSON
// store a string.
import { parseJson } from '@lisping/core';
import type { ScalarType } from './column-type.ts';
import { STRING } from './strings.ts';

export const JSON_TEXT: ScalarType<string> = {
  ...STRING,
  name: 'json',
  hints: {
    read: "A json is the text of one JSON value. For any other text, use 'string'.",
    write: 'A json is the text of one JSON value, as JSON.stringify() returns it.',
  },
  fits: isJsonText,
  fromText: (text) => (isJsonText(text) ? text : undefined),
  fromValue(bytes) {
    const text = STRING.fromValue(bytes);
    return isJsonText(text) ? text : undefined;
  },
  json: 'embedded',
};

function isJsonText(value: unknown): boolean {
  return typeof value === 'string' && value.isWellFormed() && parseJson(value) !== undefined;
}
