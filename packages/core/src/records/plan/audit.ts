// The interface through which `lisping check` observes the user's functions in a dataset program.
// The program only passes each call to an auditor, which applies the rules.

/** The arguments of one call of a user's function. */
export interface Invocation {
  /** The row, or the key if the function takes a group. */
  readonly row: unknown;
  readonly context?: object | undefined;
  /** The encoded rows of the group. For a large group, only its first rows. */
  readonly group?: Iterable<string> | undefined;
  /** All rows of a large group. They are readable only until `Auditor.watch` returns. */
  readonly wholeGroup?: Iterable<string> | undefined;
}

/** A function that the user has passed to a method of a dataset. */
export interface UserFunction {
  /** The method, such as `filter`. */
  readonly method: string;
  /** The stack trace of the method's call. */
  readonly site: string;
  /** The function itself, for a look at its variables. To call it, use `probe`. */
  readonly callee: object;
  readonly source: string;
  readonly unit: 'row' | 'group';
  /** Set for the `add` of an `a.fold()`, which stands for all three of its functions. */
  readonly isFold?: true;
  /**
   * Makes an extra call of the function, whose result the run does not use. `onResult` receives the
   * result, or each row that the function yields.
   */
  readonly probe: (invocation: Invocation, onResult: (result: unknown) => void) => void;
}

/**
 * Observes the calls of the user's functions. A function's `id` is its index in
 * `AuditedProgram.functions`, which is the same in every instance of a program.
 */
export interface Auditor {
  /** Wraps `call`, the real call of a user's function, and returns its result. */
  watch<T>(id: number, invocation: Invocation, call: () => T): T;
  /**
   * Runs `call` as the user's code, for a function that takes no row and so has no probe, such as
   * the `merge` of a fold. `site` is the stack trace of the method's call.
   */
  asUserCode<T>(site: string, call: () => T): T;
  /**
   * Runs `work` as Lisping's code, although a watched function is on the stack. It wraps the
   * reading of each row of a group, and the processing of each row that the function yields.
   */
  outside<T>(work: () => T): T;
  /** Receives each row that is grouped by a user-defined key, with the encoded key. */
  onGrouped(key: string, row: unknown): void;
}

export interface RecompileOptions {
  readonly auditor: Auditor;
  /** Turns the optimizer off. */
  readonly isPlain?: boolean | undefined;
}
