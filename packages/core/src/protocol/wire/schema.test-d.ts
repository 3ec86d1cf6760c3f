// A schema that differs from its declared type in any way does not compile.
import * as v from 'valibot';
import { assertType, test } from 'vitest';
import { exact, type Schema } from './schema.ts';

interface Example {
  readonly items: readonly { readonly kind: 'a' | 'b' }[];
  readonly note?: string;
}
const items = v.array(v.object({ kind: v.picklist(['a', 'b']) }));
const onlyA = v.array(v.object({ kind: v.literal('a') }));
const note = v.exactOptional(v.string());

test('a schema must describe exactly its type', () => {
  assertType<Schema<Example>>(exact(v.object({ items, note })));
  // @ts-expect-error: an optional property is missing.
  assertType<Schema<Example>>(exact(v.object({ items })));
  // @ts-expect-error: a member of a nested union is missing.
  assertType<Schema<Example>>(exact(v.object({ items: onlyA, note })));
  // @ts-expect-error: the type has no such property.
  assertType<Schema<Example>>(exact(v.object({ items, note, extra: v.number() })));
});
