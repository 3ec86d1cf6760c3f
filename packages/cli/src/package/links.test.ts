import { expect, test } from 'vitest';
import { withoutDeadLinks } from './links.ts';

const packed = (markdown: string): string =>
  withoutDeadLinks('docs/a.md', markdown, ['README.md', 'docs/a.md', 'docs/guide/b.md']);

test.each([
  '[up](../README.md#top), [a folder](guide/), [here](#below) and [away](https://example.org/x)',
  '`rows[0](x)`, \\[escaped](x) and [no label]\n```ts\nhandlers[kind](event);\n```\n',
  'See [b].\n\n[b]: guide/b.md\n',
])('keeps %j', (markdown) => {
  expect(packed(markdown)).toBe(markdown);
});

test.each([
  ['[An\nexample](../examples/x.md#run)', 'An\nexample (`examples/x.md` in the repository)'],
  ['[`tools`](../tools)', '`tools` in the repository'],
  ['[a prefix](gui)', 'a prefix (`docs/gui` in the repository)'],
  ['See [c].\n\n[c]: ../c.txt\n', 'See `c.txt` in the repository.\n\n'],
])('turns the link in %j into text', (markdown, expected) => {
  expect(packed(markdown)).toBe(expected);
});
