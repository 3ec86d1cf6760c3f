// Parquet stores a nested column as one sequence of entries for each of its scalars, the leaves. An
// entry is a value, or stands for a null or an empty list. Two levels give its place (Melnik et
// al., Dremel: Interactive Analysis of Web-Scale Datasets):
//
// - The definition level counts the optional fields and the lists above the entry that are neither
//   null nor empty.
// - The repetition level is the depth of the list in which the entry starts a further item, or 0 if
//   it starts a row.
//
// For example, with the type `nullable(['int?'])`:
//
//   row         value   definition   repetition
//   [7, null]     7         3            0
//                           2            1
//   []                      1            0
//   null                    0            0
//
// `shredder.ts` turns values into entries. To read them, `leaf-entries.ts` decodes the entries,
// `stored-parts.ts` describes the column as the file has it, `typed-parts.ts` fits that to a
// schema, and `assembly.ts` builds the values.

/**
 * The greatest levels at a place in a column: the optional fields and lists down to it, and the
 * lists alone.
 */
export interface Levels {
  readonly definition: number;
  readonly repetition: number;
}

export const ROW_LEVELS: Levels = { definition: 0, repetition: 0 };

export function withinOptional({ definition, repetition }: Levels): Levels {
  return { definition: definition + 1, repetition };
}

export function withinList({ definition, repetition }: Levels): Levels {
  return { definition: definition + 1, repetition: repetition + 1 };
}
