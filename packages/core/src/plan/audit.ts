// How `lisping check` observes the user's functions in a dataset program. The program stays pure: it only
// passes each call to an auditor, which has the rules (ADR 72).

/** The arguments of one call of a user's function. */
export interface Invocation {
  /** For a function of a group, this is the key. */
  readonly row: unknown;
  readonly context?: object | undefined;
  /** The rows of the group, still encoded. Of a large group, these are only the first. */
  readonly group?: Iterable<string> | undefined;
  /** All rows of a large group. They can be read only until the run's own call has been watched. */
  readonly wholeGroup?: Iterable<string> | undefined;
}

/** A function that the user has passed to a method of a dataset. */
export interface UserFunction {
  /** The method, such as `filter`. */
  readonly method: string;
  /** The stack trace of the method's call. */
  readonly site: string;
  readonly source: string;
  readonly unit: 'row' | 'group';
  /** Calls the function apart from the run. `onResult` gets its result, or each row that it yields. */
  readonly probe: (invocation: Invocation, onResult: (result: unknown) => void) => void;
}

/** A function is identified by its index in `AuditedProgram.functions`, which is the same in every instance of a program. */
export interface Auditor {
  /** Returns the result of `call`, which is the run's own call of a function. */
  watch<T>(id: number, invocation: Invocation, call: () => T): T;
  /** Does Lisping's own work for one row that a watched function takes from its group, or yields. */
  outside<T>(work: () => T): T;
  /** Receives each row that is grouped by a key of the user's, with the encoding of that key. */
  onGrouped(key: string, row: unknown): void;
}

export interface RecompileOptions {
  readonly auditor: Auditor;
  /** Turns the optimizer off. */
  readonly isPlain?: boolean | undefined;
}
