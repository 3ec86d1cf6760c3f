// Sorts the flags of a command for its help.
import { GROUPS } from '../options/option.ts';

/**
 * Returns the flags in the order of their groups, after those without one. Within a group, they
 * keep their order.
 */
export function sortByGroup<Flag extends { readonly helpGroup?: string | undefined }>(
  flags: Readonly<Record<string, Flag>>,
): Record<string, Flag> {
  const rankOf = (flag: Flag) => GROUPS.findIndex((group) => group === flag.helpGroup);
  return Object.fromEntries(
    Object.entries(flags).toSorted(([, a], [, b]) => rankOf(a) - rankOf(b)),
  );
}
