// The type of the values about which a program says nothing.

/**
 * A row or a value whose type the program does not state. As with the result of `JSON.parse()`, the
 * compiler accepts any use of it, and the run checks the values.
 */
// oxlint-disable-next-line typescript/no-explicit-any -- `unknown` would refuse right programs
export type Untyped = any;
