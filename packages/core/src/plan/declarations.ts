// The plan of a dataset does not show everything that its job file has declared: an input may be unused, and a side
// file is hidden in a function. So the loader of a job file collects their names while it evaluates that file.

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

/** Returns those of the job file that is being loaded. Outside a load, there are none. */
export function declarations(): Declarations | undefined {
  // oxlint-disable-next-line no-restricted-globals -- read() has no other way to reach its loader
  return (globalThis as { [DECLARATION_SCOPE]?: DeclarationScope })[DECLARATION_SCOPE]?.getStore();
}
