// Reads the other spellings of days, numbers and booleans in the strings of JSON.
import type { Conversion } from '../types/convert.ts';
import { createTextParser, type SpellingOptions } from '../types/spellings.ts';
import { PropertyName } from './numerals.ts';

/** A number without quotes is left to `conversion`, since its decimal mark is always a point. */
export function withSpellings(conversion: Conversion, options: SpellingOptions): Conversion {
  return {
    ...conversion,
    scalar(field) {
      const convert = conversion.scalar(field);
      const parse = createTextParser(field.type, options);
      if (parse === field.type.fromText) return convert;
      return (value) => {
        if (typeof value === 'string') return parse(value);
        return value instanceof PropertyName ? parse(value.text) : convert(value);
      };
    },
  };
}
