// Reads types as the compiler prints them in its messages.

/** Whether the compiler infers this type for a value about which the code says nothing. */
export function isUninformative(type: string): boolean {
  return /^(unknown|any|never|undefined|\{\}|[Oo]bject)(\[\])*$/.test(type);
}

/** Whether a type is a union such as `string | number`, of which the code may know the member. */
export function isMixed(type: string): boolean {
  const members = splitUnion(type).filter((member) => member !== 'null' && member !== 'undefined');
  return new Set(members.map(widen)).size > 1;
}

/** Splits a type at the bars that are outside all brackets. */
export function splitUnion(type: string): string[] {
  return collapseBrackets(type).split(' | ');
}

/** Returns the names in an object's type or literal, such as `{ a: number; b?: { c: string } }`. */
export function listProperties(object: string): string[] {
  const members = collapseBrackets(object.slice(1, -1)).split(/[;,]/);
  return members.flatMap((member) => /^\s*(?:readonly )?([\w$]+)/.exec(member)?.[1] ?? []);
}

/** Replaces each pair of brackets, with what it encloses, by one character. */
function collapseBrackets(text: string): string {
  let flat = text.replaceAll('=>', '').replaceAll(/"(?:[^"\\]|\\.)*"/g, '""');
  const innermost = /\{[^{}]*\}|\[[^[\]{}]*\]|\([^(){}]*\)|(?<=\w)<[^<>{}]*>/g;
  while (flat.search(innermost) !== -1) flat = flat.replaceAll(innermost, '…');
  return flat;
}

/** Returns the primitive type of a literal, and any other type unchanged. */
export function widen(type: string): string {
  if (type.startsWith('"')) return 'string';
  if (/^-?\d+n$/.test(type)) return 'bigint';
  if (/^-?\d/.test(type)) return 'number';
  return type === 'true' || type === 'false' ? 'boolean' : type;
}

export function isPrimitive(type: string): boolean {
  return ['string', 'number', 'bigint', 'boolean'].includes(type);
}

/** Whether a type is that of a single value, as in a column. */
export function isScalar(type: string): boolean {
  return isPrimitive(widen(type)) || ['null', 'undefined', 'Date', 'Decimal'].includes(type);
}
