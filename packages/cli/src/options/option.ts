// An option is declared once, as one row of a table. A public function validates its options with
// that table (api/validate.ts). Its command gets its flags from it (flags/from-table.ts), and a
// command that Lisping prints is formatted with it (print.ts).
//
//   targetBytes: { ...size(268_435_456), summary: 'Merge this much into one file' }
//
// This row accepts `{ targetBytes: 1024 }`, and declares the flag `--target-bytes 1KB`.

/** The headings under which a command's help lists its flags, in their order. */
export const GROUPS = [
  'INPUT',
  'OUTPUT',
  'TABLE',
  'PROGRAM',
  'SIMULATION',
  'DEBUGGING',
  'TUNING',
  'CLUSTER',
  'GLOBAL',
] as const;

/** How the text of a flag becomes a value. */
export interface Syntax<Value> {
  /** Returns undefined for invalid text. */
  readonly parse: (text: string) => Value | undefined;
  /** Completes "expected" in the error for invalid text. */
  readonly expected: string;
  /** The bounds of an integer, which the reference states. */
  readonly range?: { readonly min: number; readonly max: number };
  /** Invalid text may be a URL with a password, which the error must not repeat. */
  readonly isUrl?: boolean;
}

/** The values that a public function accepts for an option. */
export interface Rule<Value> {
  readonly accepts: (value: unknown) => value is Value;
  /** Completes "must be". */
  readonly expected: string;
  /** The source text of a valid value. */
  readonly example: string;
}

/** How a flag gives the value of an option. */
export interface FlagForm<Value> {
  /** The syntax of the flag's text, or the list of its words. Absent for a boolean flag. */
  readonly syntax?: Syntax<unknown> | readonly string[];
  /** The flag can be repeated. */
  readonly isRepeatable?: boolean;
  /** The placeholder for the text in the help, such as `FILE`. */
  readonly helpValue?: string;
  /** Converts what oclif has parsed, which for a repeatable flag is a list. */
  readonly toValue: (parsed: never, flag: string) => Value;
}

/** A kind of value, such as an integer in a range, with its rule and its flag. */
export interface Kind<Value> extends Rule<Value>, FlagForm<Value> {}

/** A row of a table. It has a flag if it has a `summary`. */
export interface Option extends Partial<Rule<unknown>>, Partial<FlagForm<unknown>> {
  /** The flag's line in the help. */
  readonly summary?: string;
  readonly group?: (typeof GROUPS)[number];
  /** The flag without its dashes. [default: the option's name, with dashes between its words] */
  readonly flag?: string;
  /** The flag's letter, as in `-n`. */
  readonly char?: 'n';
  /** The flag gives `false`, for an option whose default is `true`. */
  readonly isNegated?: boolean;
  /** The flag has a second form with `--no-`, which gives `false`. */
  readonly allowsNo?: boolean;
  readonly isRequired?: boolean;
  /** A printed command leaves the option out if it has this value, which is its default. */
  readonly unprintedValue?: string | number;
  /** A printed command leaves the option out, since it does not affect the result. */
  readonly isUnprinted?: boolean;
}

export type OptionTable = Readonly<Record<string, Option>>;

/** Makes the compiler check that a table has a row of the right type for each documented option. */
export type TableFor<Options> = {
  readonly [Name in keyof Options]-?: Option & Rule<Options[Name]>;
};

/** Returns an option's flag, without its dashes. */
export function nameFlag(name: string, { flag, isNegated }: Option): string {
  const words = name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
  return flag ?? (isNegated === true ? `no-${words}` : words);
}
