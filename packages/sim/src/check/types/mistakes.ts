// Selects the compiler's errors that stop a run. Plain JavaScript in a .ts file has many errors
// that only say that a type is missing or too narrow, as for `total.count` after
// `const total = {}`. So an error counts only if a rule for its code finds that the code
// contradicts a known type, as in `row.staus` or `row.price < 10` with a price that may be null.
//
// The compiler has no stable API, so the rules read its message and the source at its position.
import { readFileSync } from 'node:fs';
import { nullOnError } from '@lisping/runtime/bundle';
import type { Diagnostic } from './diagnostics.ts';
import {
  isMixed,
  isPrimitive,
  isScalar,
  isUninformative,
  listProperties,
  splitUnion,
  widen,
} from './printed-types.ts';

/** An error's message, and the text of its file on both sides of its position. */
interface Site {
  readonly message: string;
  readonly before: string;
  readonly after: string;
}

type Rule = (site: Site) => boolean;

const always: Rule = () => true;

const RULES: readonly (readonly [codes: readonly number[], rule: Rule])[] = [
  [[2339, 2551, 7053], readsMissingProperty],
  [[2531, 2533, 18047, 18049], computesWithNull],
  [[2365], mixesOperands],
  [[2367], comparesDisjointTypes],
  [[2322, 2345, 2769, 2820], passesWrongType],
  [[2304, 2552], readsUndeclaredVariable],
  // A misspelled option, and a `case` that never matches.
  [[2561, 2678], always],
  // Conditions with a fixed result: a function that is not called, `=== []` and `=== NaN`.
  [[2774, 2839, 2845], always],
];

/** Matches a name, and the property reads and calls that follow it, up to two brackets deep. */
const ACCESS_CHAIN = /^(?:[\w$]|\s*\??\.|\[[^\]]*\]|\((?:[^()]|\([^()]*\))*\))+/;
/** The type of a parameter that takes one of several names, or a function of the row. */
const COLUMN_PARAMETER = /^"|KeyFunction<|Value<|\(row: /;
const UNTYPED_ROW =
  /(KeyFunction<|Value<|\(row: )(unknown|any|never|object|\{\}|Record<)|\[\w+: string\]|: never\b(?!\[)/;
const COERCING_CALL =
  /\b(parseInt|parseFloat|isNaN|isFinite|encodeURIComponent|Math\.\w+|\.test)\([^()]*$/;

export function selectMistakes(errors: readonly Diagnostic[]): Diagnostic[] {
  const texts = new Map<string, string>();
  return errors.filter(({ at, code, message }) => {
    const rule = RULES.find(([codes]) => codes.includes(code))?.[1];
    if (rule === undefined || at === undefined) return false;
    const text = texts.getOrInsertComputed(at.file, () => readSource(at.file));
    const lineStart = text
      .split(/(?<=\r\n|\r(?!\n)|[\n\u2028\u2029])/, at.line - 1)
      .join('').length;
    const offset = lineStart + at.column - 1;
    return rule({ message, before: text.slice(0, offset), after: text.slice(offset) });
  });
}

/** The compiler's columns do not count a byte order mark. */
function readSource(file: string): string {
  return nullOnError(() => readFileSync(file, 'utf8').replace(/^\uFEFF/, '')) ?? '';
}

/** `row.staus`, unless the program adds that property, tests for it, or has several types there. */
function readsMissingProperty({ message, before, after }: Site): boolean {
  const [, name, type] =
    /Property '(.+?)' does not exist on type '(.+?)'(?:\.|$)/.exec(message) ?? [];
  if (name === undefined || type === undefined) return false;
  const isOpen = /^(\w*Error|typeof globalThis)$/.test(type);
  if (isUninformative(type) || isOpen || isMixed(type)) return false;
  const text = before + after;
  // A call that the compiler has rejected for a missing type has a wrong result: a row with a
  // column that is `never`, or an element instead of the array of `reduce(add, [])`.
  if (/: never\b(?!\[)/.test(type) || (name in Array.prototype && text.includes('.reduce(')))
    return false;
  // A job whose types cannot be inferred is assumed to read lines and to emit numbers.
  const mayBeDefault = /^(string|number|Iterable<.*>)$/.test(type) && /\bjob\(/.test(text);
  if (mayBeDefault && !message.includes("Did you mean 'length'")) return false;
  if (type.startsWith('{') && hasLostSpread(text, listProperties(type))) return false;
  return !addsProperty(text, name) && !isLostKey(before, name, type);
}

/**
 * Whether all these properties of a type are written beside a spread. The type of
 * `{ ...row, n: 1 }` is `{ n: number }` if the row has no schema, though the columns are still
 * there.
 */
function hasLostSpread(text: string, names: readonly string[]): boolean {
  const literals = [...text.matchAll(/\{(?=((?:[^{}]|\{[^{}]*\})*\}))/g)].map(
    ([, rest]) => `{${rest}`,
  );
  const spreading = literals.filter((literal) => /[{,]\s*\.\.\./.test(literal));
  const written = new Set(spreading.flatMap(listProperties));
  return names.length > 0 && names.every((name) => written.has(name));
}

/**
 * Whether the text has an assignment such as `row.total = 0`, `row['total'] ??= 0` or
 * `Object.assign(row, { total })`.
 */
function addsProperty(text: string, name: string): boolean {
  const escaped = RegExp.escape(name);
  const assignment = String.raw`(\.${escaped}|\[['"]${escaped}['"]\])\s*(\?\?|\|\|)?=(?![=>])`;
  const destructuring = String.raw`\.${escaped}\b[\w$.,\s]*\]\s*=(?![=>])`;
  const merge = String.raw`Object\.(assign|defineProperty)\([^;]*\b${escaped}\b`;
  return new RegExp(`${assignment}|${destructuring}|${merge}`).test(text);
}

/**
 * `row.price < 10`, where JavaScript takes null for 0. Reading a property of null throws instead,
 * so `line.match(pattern)[1]` cannot give a wrong result.
 */
function computesWithNull({ message, before, after }: Site): boolean {
  const chain = ACCESS_CHAIN.exec(after)?.[0] ?? '';
  const name = /^'(.+)' is possibly/.exec(message)?.[1];
  const isDereferenced =
    name === undefined
      ? /\.(match|exec)\(|\]\??\./.test(chain)
      : chain.replaceAll(/[\s?]/g, '') !== name;
  if (chain === '' || isDereferenced) return false;
  const precedesOperator = /^\s*[-+*/%<>&|^]/.test(after.slice(chain.length));
  return precedesOperator || /([-+*/%<&|^~]|(?<!=)>)=?$/.test(before.trimEnd().slice(-3));
}

/** `row.date < '2026-01-01'` with a Date. JavaScript does convert the text in `fields[2] > 100`. */
function mixesOperands({ message }: Site): boolean {
  const [, operator = '', ...types] =
    /^Operator '(.+?)' .* types '(.+)' and '(.+)'/.exec(message) ?? [];
  if (types.some((type) => isUninformative(type) || isMixed(type))) return false;
  const kinds = types.map(widen);
  if (kinds.includes('Date')) return kinds.includes('string');
  if (kinds.includes('bigint') && !/^[<>]/.test(operator)) return true;
  // Any other name may be an alias of a union.
  return kinds.some((kind) => /^Decimal$|[\]}]$/.test(kind));
}

/** `row.id === '7'` with a number, but not `row.id == '7'`. */
function comparesDisjointTypes({ message, after }: Site): boolean {
  const types = /types '(.+)' and '(.+)' have no overlap/.exec(message)?.slice(1) ?? [];
  // The compiler does not see that a callback changes a variable, as in `let found = false`.
  if (types.every((type) => widen(type) === 'boolean')) return false;
  const kinds = new Set(types.map(widen));
  const isLoose = /[=!]==?/.exec(after)?.[0].length === 2;
  return !(isLoose && kinds.size === 2 && [...kinds].every(isPrimitive));
}

/** `groupBy('staus')`, or `ids.has(row.id)` with a set of strings and a number. */
function passesWrongType(site: Site): boolean {
  const { message, before, after } = site;
  // The last sentence of the message has the innermost cause.
  const causes = [
    ...message.matchAll(
      /[Tt]ype '((?:(?!' is ).)+)' is not assignable to (?:parameter of )?type '(.+?)'(?:\.|$)/g,
    ),
  ];
  const [, given, wanted] = causes.at(-1) ?? [];
  if (given === undefined || wanted === undefined) return false;
  if (isUninformative(given) || isUninformative(wanted)) return false;
  // The type of an initial null says nothing, and any value can be a condition.
  if (/^(null|null \| undefined|boolean)$/.test(wanted)) return false;
  if (causes.some(([, type = '']) => isMixed(type))) return false;
  if (widen(given) === 'string' && COLUMN_PARAMETER.test(wanted))
    return namesMissingColumn(wanted, site);
  // A variable has the type of its first value, and an array literal is never inferred as a tuple.
  const isReassignment =
    /^[\w$.[\]'"]+\s*[-+|?]*=(?![=>])/.test(after) &&
    !/\b(const|let|var)\s+$/.test(before.slice(-20));
  if (isReassignment || /Target (requires|allows)/.test(message)) return false;
  // An object's type may be the consequence of any missing type, and so may that of a job's pairs.
  const areScalars = [given, wanted].flatMap(splitUnion).every(isScalar);
  if (!areScalars || /\bemit\(([^()]|\([^()]*\))*$/.test(before.slice(-200))) return false;
  if (given === 'null') return true;
  // Without `as const`, the type of 'int' is `string`.
  const isWidened =
    isPrimitive(given) && splitUnion(wanted).some((member) => widen(member) === given);
  return !isWidened && !COERCING_CALL.test(before.slice(-200));
}

/** `groupBy('staus')`. The compiler also rejects the name of a column whose type is missing. */
function namesMissingColumn(wanted: string, { before, after }: Site): boolean {
  const name = /^(['"])(.+?)\1/.exec(after)?.[2];
  if (name === undefined || UNTYPED_ROW.test(wanted)) return false;
  const text = before + after;
  if (addsProperty(text, name) || isLostKey(before, name, wanted)) return false;
  const row = /(?:KeyFunction<|Value<|\(row: )(\{.*?\}(?=[,)]))?/.exec(wanted);
  if (row === null) {
    const names = [...wanted.matchAll(/"(.*?)"/g)].map(([, each = '']) => each);
    return !hasLostSpread(text, names);
  }
  const [, type] = row;
  if (type !== undefined && hasLostSpread(text, listProperties(type))) return false;
  // The message does not list all columns of a named or a long type.
  const declarations = type === undefined || /\.\.\. \d+ more/.test(type) ? text : type;
  return !new RegExp(String.raw`(?<![\w$])${RegExp.escape(name)}['"]?\??:`).test(declarations);
}

/**
 * Whether a type is that of groups which lack a key, because the compiler has rejected its name.
 */
function isLostKey(before: string, name: string, type: string): boolean {
  const grouping = new RegExp(String.raw`groupBy\([^()]*['"]${RegExp.escape(name)}['"]`);
  return /Results<|"key"/.test(type) && grouping.test(before);
}

/**
 * `limt`, unless the program defines or tests for such a global. A capital starts a type's name.
 */
function readsUndeclaredVariable({ message, before, after }: Site): boolean {
  const name = /'([a-z][\w$]*)'/.exec(message)?.[1];
  if (name === undefined) return false;
  const text = before + after;
  return !addsProperty(text, name) && !text.includes(`typeof ${name}`);
}
