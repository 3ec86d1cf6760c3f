// Recursion that does not use the call stack. A program that builds its operators in a loop may be
// thousands of nodes deep, and an ordinary recursive function would overflow the stack.
//
// Write the function as a generator, wrap each recursive call in `descend`, and start it with
// `evaluate`:
//
//   function* depthOf(node: Node): Recursion<number> {
//     const [parent] = parentsOf(node);
//     return parent === undefined ? 0 : 1 + (yield* descend(depthOf(parent)));
//   }
//   const depth = evaluate(depthOf(write));

/** A call that yields each of its recursive calls, and is resumed with that call's result. */
export type Recursion<T> = Generator<Recursion<unknown>, T, unknown>;

/** Makes a recursive call. An error that the call throws ends `evaluate`, and cannot be caught. */
export function* descend<T>(call: Recursion<T>): Recursion<T> {
  return (yield call) as T; // `evaluate` resumes with the result of `call`
}

/** Runs a call to its end, and returns its result. */
export function evaluate<T>(root: Recursion<T>): T {
  const calls: Recursion<unknown>[] = [root];
  let result: unknown;
  for (let call = calls.at(-1); call !== undefined; call = calls.at(-1)) {
    const next = call.next(result);
    if (next.done === true) {
      result = next.value;
      calls.pop();
    } else {
      calls.push(next.value);
    }
  }
  return result as T; // `root` is the last call to end
}
