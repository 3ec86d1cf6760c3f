// A module of tables declares inputs that a program may not use. Their names still help to bind
// `--input`, so the loader of a job file collects them while it evaluates that file.

/** The global property that holds an `InputScope`. It is shared by all copies of Lisping. */
export const INPUT_SCOPE: unique symbol = Symbol.for('lisping.input-scope') as never; // cast to unique

interface InputScope {
  getStore(): Set<string> | undefined;
}

/** Returns the names that the job file being loaded has given to `read()`. Outside a load, there are none. */
export function declaredInputs(): Set<string> | undefined {
  // oxlint-disable-next-line no-restricted-globals -- read() has no other way to reach its loader
  return (globalThis as { [INPUT_SCOPE]?: InputScope })[INPUT_SCOPE]?.getStore();
}
