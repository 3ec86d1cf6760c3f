// Recognizes output lines that differ only in the order of an object's properties.
//
// An object may be printed as a whole line of JSON, after a key and a tab, or within a quoted CSV
// field. So a line is not parsed. Only its brackets and commas are read, and quotes are ignored.
// A comma in a string then cuts a property in two, but does so in both lines alike.
import { compareStrings } from '@lisping/core';

/** An object or a list whose closing bracket has not been reached. */
interface OpenBracket {
  /** The text of its item up to the opening bracket, such as `"counts":{`. */
  readonly prefix: string;
  readonly items: string[];
}

/**
 * Returns a line in which the properties of every object are sorted. Lists keep their order.
 *
 * @example
 * withSortedProperties('ann\t{"b":[2,1],"a":3}'); // 'ann\t{"a":3,"b":[2,1]}'
 */
export function withSortedProperties(line: string): string {
  const open: OpenBracket[] = [];
  let item = '';
  for (const token of line.split(/([{}[\],])/)) {
    const innermost = open.at(-1);
    if (token === '{' || token === '[') {
      open.push({ prefix: item + token, items: [] });
      item = '';
    } else if (innermost !== undefined && token === ',') {
      innermost.items.push(item);
      item = '';
    } else if (innermost !== undefined && (token === '}' || token === ']')) {
      const items = [...innermost.items, item];
      if (token === '}') items.sort(compareStrings);
      item = innermost.prefix + items.join(',') + token;
      open.pop();
    } else {
      item += token;
    }
  }
  return open.length === 0 ? item : line;
}
