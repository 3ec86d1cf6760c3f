import { expect, test } from 'vitest';
import { splitPathList } from './path-list.ts';

test('splitPathList splits at commas outside braces, ignores escapes and rejects empty paths', () => {
  expect(splitPathList('a,{b,c}/d,e\\,f')).toEqual(['a', '{b,c}/d', 'e\\', 'f']);
  for (const list of ['a,', ',a', 'a,,b', '']) {
    expect(() => splitPathList(list)).toThrow(expect.objectContaining({ code: 'LISPING_E_USAGE' }));
  }
});
