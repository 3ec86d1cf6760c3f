// Collects the names of the inputs and side files that a job file declares while the loader evaluates it. The plan of a
// dataset does not show them all: an input may be unused, and a side file is used only inside a function.

/** The global property that holds a `DeclarationScope`. It is shared by all copies of Lisping. */
export const DECLARATION_SCOPE: unique symbol = Symbol.for('lisping.declarations') as never; // cast to unique

/** The names that were given to `read()` and to `sideFile()`. */
export interface Declarations {
  readonly inputs: Set<string>;
  readonly sideFiles: Set<string>;
}

interface DeclarationScope {
  getStore(): Declarations | undefined;
}

/** Returns the declarations of the job file that is being loaded, or undefined if none is being loaded. */
export function declarations(): Declarations | undefined {
  // oxlint-disable-next-line no-restricted-globals -- read() has no other way to reach its loader
  return (globalThis as { [DECLARATION_SCOPE]?: DeclarationScope })[DECLARATION_SCOPE]?.getStore();
}
