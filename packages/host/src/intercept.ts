// Observes the calls of a built-in function.

/**
 * Calls `before` ahead of each call of `owner[name]`, whose arguments it may change. Returns a function
 * that undoes this.
 */
export function intercept(
  owner: object,
  name: string,
  before: (args: unknown[]) => void,
): () => void {
  return wrapFunction(owner, name, (call, args) => {
    before(args);
    return call();
  });
}

/** Makes each call of `owner[name]` return the result of `around`. Returns a function that undoes this. */
export function wrapFunction(
  owner: object,
  name: string,
  around: (call: () => unknown, args: unknown[]) => unknown,
): () => void {
  const original: unknown = Reflect.get(owner, name);
  if (typeof original !== 'function') return () => {};
  const isOwn = Object.hasOwn(owner, name);
  const wrapper = new Proxy(original, {
    apply: (target, self, args): unknown => around(() => Reflect.apply(target, self, args), args),
  });
  Reflect.set(owner, name, wrapper);
  return () => {
    if (isOwn) Reflect.set(owner, name, original);
    else Reflect.deleteProperty(owner, name);
  };
}
