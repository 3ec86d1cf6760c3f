// The headings under which a command's help lists its flags. A flag joins a group by spreading it
// into its options.
export const INPUT = { helpGroup: 'INPUT' } as const;
export const OUTPUT = { helpGroup: 'OUTPUT' } as const;
export const TABLE = { helpGroup: 'TABLE' } as const;
export const PROGRAM = { helpGroup: 'PROGRAM' } as const;
export const SIMULATION = { helpGroup: 'SIMULATION' } as const;
export const DEBUGGING = { helpGroup: 'DEBUGGING' } as const;
export const TUNING = { helpGroup: 'TUNING' } as const;
export const CLUSTER = { helpGroup: 'CLUSTER' } as const;
export const GLOBAL = { helpGroup: 'GLOBAL' } as const;

const GROUPS = [INPUT, OUTPUT, TABLE, PROGRAM, SIMULATION, DEBUGGING, TUNING, CLUSTER, GLOBAL];

/**
 * Returns the flags in the order of their groups, after those without one. Within a group, they
 * keep their order.
 */
export function sortByGroup<Flag extends { readonly helpGroup?: string | undefined }>(
  flags: Readonly<Record<string, Flag>>,
): Record<string, Flag> {
  const rankOf = (flag: Flag) => GROUPS.findIndex(({ helpGroup }) => helpGroup === flag.helpGroup);
  return Object.fromEntries(
    Object.entries(flags).toSorted(([, a], [, b]) => rankOf(a) - rankOf(b)),
  );
}
