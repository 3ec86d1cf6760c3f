// Replaces some members of an object that the user may have written as a class.

/**
 * Like `{ ...base, ...overrides }`, but keeps the methods and getters of a class, and calls them on
 * `base`, which has the private fields.
 */
export function withOverrides<T extends object>(base: T, overrides: Partial<NoInfer<T>>): T {
  const result = { ...overrides };
  const holders: object[] = [base];
  for (let at = Reflect.getPrototypeOf(base); at !== null; at = Reflect.getPrototypeOf(at))
    if (at !== Object.prototype) holders.push(at);
  for (const name of holders.flatMap((holder) => Reflect.ownKeys(holder))) {
    if (name === 'constructor' || Object.hasOwn(result, name)) continue;
    const get = (): unknown => {
      const member: unknown = Reflect.get(base, name);
      return typeof member === 'function' ? member.bind(base) : member;
    };
    Object.defineProperty(result, name, { get, enumerable: true });
  }
  return result as T; // it now has every member of `base`
}
