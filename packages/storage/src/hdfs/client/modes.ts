// Gives new files and directories the mode that Hadoop's own client gives them. WebHDFS ignores the
// umask, so each request must carry two modes. With the umask 027, a new file has `permission=640`
// and `unmaskedpermission=666`. Below a default ACL, Hadoop 3 takes the second, so that the umask
// does not mask the ACL's entries. Hadoop 2 knows only the first.
import { LispingError } from '@lisping/core';

export const UMASK_PROPERTY = 'fs.permissions.umask-mode';

const FULL_MODES = { file: 0o666, directory: 0o777 } as const;
/** The lowest bit of each class of users, and the bit of each right within a class. */
const CLASSES = { u: 0o100, g: 0o010, o: 0o001 } as const;
const RIGHTS = { r: 4, w: 2, x: 1 } as const;

/** The query parameters of `CREATE` and `MKDIRS`, in octal digits. */
type ModeParameters = Readonly<Record<'permission' | 'unmaskedpermission', string>>;

/**
 * Returns the parameters for a new entry. An `exact` mode, such as that of a private directory,
 * ignores the umask.
 */
export type ChooseMode = (kind: keyof typeof FULL_MODES, exact?: string) => ModeParameters;

/**
 * @throws `LISPING_E_CONFIG` unless the umask is octal, such as `027`, or symbolic, such as
 * `u=rwx,g=rx,o=`.
 */
export function createModeChooser(umask = '022'): ChooseMode {
  const allowed = parseAllowedBits(umask.trim());
  return (kind, exact) => ({
    permission: exact ?? (FULL_MODES[kind] & allowed).toString(8),
    unmaskedpermission: exact ?? FULL_MODES[kind].toString(8),
  });
}

/** An octal umask lists the bits to clear, but a symbolic one lists those to keep. */
function parseAllowedBits(umask: string): number {
  if (/^[0-7]{1,4}$/.test(umask)) return 0o777 & ~Number.parseInt(umask, 8);
  let allowed = 0;
  for (const clause of umask.split(',')) {
    const [, who = '', operator, rights = ''] =
      /^([ugoa]*)([=+-])([rwx]*)$/.exec(clause.trim()) ?? [];
    if (operator === undefined) {
      throw new LispingError('LISPING_E_CONFIG', `Invalid ${UMASK_PROPERTY} "${umask}"`, {
        hint: 'Write it in octal digits, as in 027, or as in u=rwx,g=rx,o=.',
      });
    }
    const classes = sumBits(CLASSES, who === '' || who.includes('a') ? 'ugo' : who);
    const bits = classes * sumBits(RIGHTS, rights);
    if (operator === '=') allowed &= ~(classes * 7);
    allowed = operator === '-' ? allowed & ~bits : allowed | bits;
  }
  return allowed;
}

function sumBits(bits: Readonly<Record<string, number>>, letters: string): number {
  return Object.entries(bits).reduce(
    (sum, [letter, bit]) => (letters.includes(letter) ? sum + bit : sum),
    0,
  );
}
