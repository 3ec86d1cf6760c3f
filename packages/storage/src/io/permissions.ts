// The rule for the permissions of a file that replaces another.
import type { Permissions } from './file-system.ts';

const GROUP_BITS = 0o070;
const OTHER_BITS = 0o007;
/** The set-user-ID, set-group-ID and sticky bits, which give no access. */
const SPECIAL_BITS = 0o7000;

/**
 * Returns the mode of `current` without the access that `old` did not give. If the groups differ,
 * the members of the new group keep only what `old` gave to all users.
 *
 * @example
 * narrowMode({ mode: 0o644, group: 'staff' }, { mode: 0o660, group: 'staff' }); // 0o640
 * narrowMode({ mode: 0o644, group: 'staff' }, { mode: 0o660, group: 'payroll' }); // 0o600
 */
export function narrowMode(current: Permissions, old: Permissions): number {
  const forOtherGroup = (old.mode & ~GROUP_BITS) | ((old.mode & OTHER_BITS) << 3);
  const allowed = current.group === old.group ? old.mode : forOtherGroup;
  return current.mode & (allowed | SPECIAL_BITS);
}
