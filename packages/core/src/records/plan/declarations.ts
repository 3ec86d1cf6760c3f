// Collects the inputs, side files and expectations that a job file declares while its host
// evaluates it. The plan of a dataset does not show them all: an input or an expectation may be
// unused, and a side file is used only inside a function.

/** The global property that holds a `DeclarationScope`. It is shared by all copies of Lisping. */
export const DECLARATION_SCOPE: unique symbol = Symbol.for('lisping.declarations') as never; // cast to unique

/** What one job file has declared. */
export interface Declarations {
  /** The names that were given to `read()`. */
  readonly inputs: Set<string>;
  /** The names that were given to `sideFile()`. */
  readonly sideFiles: Set<string>;
  /**
   * The calls of `expect()`, `expectUnique()` and `expectCount()` whose results no output has used
   * so far, by their call sites.
   */
  readonly unusedExpectations: Map<string, DeclaredExpectation>;
  /**
   * The stack trace of each call of a dataset method, in the order of the calls. `next` is the
   * position of the next call. A thread may evaluate one file for hundreds of tasks, and
   * capturing the traces is slow, so those evaluations share `known`.
   */
  readonly sites: { readonly known: string[]; next: number };
}

/** A call of `expect()`, `expectUnique()` or `expectCount()`. */
interface DeclaredExpectation {
  /** Its name in messages, in quotes. */
  readonly name: string;
  /** Where its rows come from: the name of each input, and the call site of each `fromRows()`. */
  readonly sources: readonly string[];
}

interface DeclarationScope {
  getStore(): Declarations | undefined;
}

/**
 * Returns the declarations of the job file that is being evaluated, or undefined if none is being
 * evaluated.
 */
export function declarations(): Declarations | undefined {
  // oxlint-disable-next-line no-restricted-globals -- read() has no other way to reach its host
  return (globalThis as { [DECLARATION_SCOPE]?: DeclarationScope })[DECLARATION_SCOPE]?.getStore();
}
