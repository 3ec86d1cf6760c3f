// The text of `json` fields within JSON. It is the value as written, without the white space
// between its tokens.
//
// `JSON.parse` does not give the text of a value, so the general path turns each such value into a
// string first. With the schema `{ a: 'json' }`, the record `{"a": [1.0, 2]}` becomes
// `{"a":"[1.0,2]"}`.
import { findJsonStringEnd, findJsonTokens } from '@lisping/core';
import { findByName } from '../schema/name-index.ts';
import { childrenOf, type Field } from '../types/column-type.ts';
import { isWhiteSpace, QUOTE } from './characters.ts';

const TOKEN = /["[\]{},:]|[^\s"[\]{},:]+/g;

/** Removes the white space between the tokens of valid JSON. */
export function compactJson(json: string): string {
  if (!/[ \t\r\n]/.test(json)) return json;
  let compact = '';
  let copied = 0;
  for (let at = 0; at < json.length;) {
    const code = json.charCodeAt(at);
    if (isWhiteSpace(code)) {
      compact += json.slice(copied, at);
      copied = at + 1;
    }
    at = code === QUOTE ? findJsonStringEnd(json, at) : at + 1;
  }
  return compact + json.slice(copied);
}

/** Returns whether a field has the type `json`, or contains a field that does. */
export function hasEmbedded(field: Field): boolean {
  const { type } = field;
  return type.kind === 'scalar' ? type.json === 'embedded' : childrenOf(field).some(hasEmbedded);
}

/**
 * Replaces each value of a `json` field, other than null, by a string with its text. The record
 * must be valid JSON.
 */
export function quoteEmbedded(record: string, columns: readonly Field[]): string {
  return new Quoter(record).copyStruct(columns);
}

/**
 * Copies a record along its schema. A value of another shape than its field's is copied unchanged.
 */
class Quoter {
  readonly #tokens: readonly string[];
  #at = 0;

  constructor(record: string) {
    this.#tokens = findJsonTokens(record, TOKEN);
  }

  copyStruct(fields: readonly Field[]): string {
    return this.#copyObject((name) => findByName(fields, name));
  }

  #copyField(field: Field | undefined): string {
    if (field === undefined || this.#isAt('null')) return this.#copyAny();
    const { type } = field;
    switch (type.kind) {
      case 'scalar':
        return type.json === 'embedded' ? JSON.stringify(this.#copyAny()) : this.#copyAny();
      case 'struct':
        return this.copyStruct(type.fields);
      case 'list':
        return this.#copyItems('[', ']', () => this.#copyField(type.item));
      case 'map':
        if (this.#isAt('{')) return this.#copyObject(() => type.value);
        return this.#copyItems('[', ']', () =>
          this.#copyItems('[', ']', (index) => this.#copyField(childrenOf(field)[index])),
        );
    }
  }

  #copyObject(findField: (name: string) => Field | undefined): string {
    return this.#copyItems('{', '}', () => {
      const name = this.#copyAny();
      this.#take(':');
      return `${name}:${this.#copyField(findField(String(JSON.parse(name))))}`;
    });
  }

  #copyItems(open: string, close: string, copyItem: (index: number) => string): string {
    if (!this.#take(open)) return this.#copyAny();
    const items: string[] = [];
    while (!this.#take(close)) {
      items.push(copyItem(items.length));
      this.#take(',');
    }
    return open + items.join(',') + close;
  }

  /** Copies one value without recursion, so that it may have any depth. */
  #copyAny(): string {
    const start = this.#at;
    let depth = 0;
    do {
      const token = this.#tokens[this.#at++];
      if (token === '{' || token === '[') depth++;
      if (token === '}' || token === ']') depth--;
    } while (depth > 0);
    return this.#tokens.slice(start, this.#at).join('');
  }

  #isAt(token: string): boolean {
    return this.#tokens[this.#at] === token;
  }

  #take(token: string): boolean {
    if (!this.#isAt(token)) return false;
    this.#at++;
    return true;
  }
}
