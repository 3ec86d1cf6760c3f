// Keeps a column that is too deep for a schema out of the schema that `lisping head` prints. A file
// may be nested deeper than a schema, and `job()` can still read it without one.
import { unsupported, type Describe } from '../binary/description.ts';
import { parseColumn } from '../types/declaration.ts';

/** Omits a top-level column whose declaration a schema would refuse. */
export function ifDeclarable(describe: Describe): Describe {
  return (name, notes) => {
    const declared = describe(name, notes);
    try {
      if (declared !== null) parseColumn(name, declared, refuse);
    } catch (error) {
      if (!(error instanceof Undeclarable)) throw error;
      return unsupported(error.message)(name, notes);
    }
    return declared;
  };
}

class Undeclarable extends Error {}

function refuse(problem: string): never {
  throw new Undeclarable(problem);
}
