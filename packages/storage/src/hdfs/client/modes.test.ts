import { expect, test } from 'vitest';
import { createModeChooser } from './modes.ts';

test.each([
  [undefined, '755', '644'],
  ['027', '750', '640'],
  ['0077', '700', '600'],
  ['2', '775', '664'],
  ['u=rwx,g=rx,o=', '750', '640'],
  ['ug=rwx,o=r', '774', '664'],
  ['a=rx,u+w', '755', '644'],
  ['=rwx,o-rwx,g=r', '740', '640'],
])('the umask %s gives a directory the mode %s, and a file %s', (umask, directory, file) => {
  const choose = createModeChooser(umask);
  expect(choose('directory')).toEqual({ permission: directory, unmaskedpermission: '777' });
  expect(choose('file')).toEqual({ permission: file, unmaskedpermission: '666' });
});

test('an exact mode is widened by neither the umask nor an ACL', () => {
  expect(createModeChooser('000')('directory', '700')).toEqual({
    permission: '700',
    unmaskedpermission: '700',
  });
});

test.each(['089', 'rwx', 'u=rwx;g='])('the umask %s is refused', (umask) => {
  expect(() => createModeChooser(umask)).toThrow(`Invalid fs.permissions.umask-mode "${umask}"`);
});
