// Decides whether a record is a total, such as `Total,3` below `Oak,1` and `Elm,2`. A run and
// `lisping head` both use this test.
//
// A label that is just a term for a total is enough. A weaker label also needs the sum of a column:
// one with further words, `All`, or an empty one. It counts only in the first or the last row, or
// beside a header or another total. A label that recurs in its column is a category, as in a table
// of statistics with the rows `Female`, `Male` and `Total` for each year.
//
// Only the other rows can tell a category from a total. So a split that has such a record near an
// end of the file reads the whole file again. A total in the middle of a file is not seen.
import { DECIMAL_MARKS, toPlainNumeral, type DecimalMark } from '../types/number-spellings.ts';
import { isBlankField } from './non-rows.ts';

type Fields = readonly string[];

const TERM = `(?:${[
  '(?:grand ?|sub-?|eind)?tota(?:l[seit]?|al|ux)',
  'sum(?:ma)?|(?:gesamt|end|zwischen)?summe|(?:ins)?gesamt|gesamt(?:betrag|ergebnis)',
  'razem|toplam|celkem|(?:общий )?итого?|всего|[合集總総总][計计]|합계',
].join('|')})`;
const TERM_ALONE = new RegExp(String.raw`^[^\p{L}\d]*${TERM}[^\p{L}\d]*$`, 'iu');
/** These terms name a level of totals, and so are no category even if they recur. */
const LEVEL = /sub|grand|zwischen/i;
const TERM_IN_WORDS = new RegExp(String.raw`(?<!\p{L})${TERM}(?!\p{L})|^\s*all(?!\p{L})`, 'iu');
/** A longer field is prose, and no label. */
const LABEL_LENGTH_MAX = 80;

/** Sums of doubles differ by up to this share. */
const TOLERANCE = 1e-6;
/**
 * After this many rows, the test of a weak label ends as soon as the sums have outgrown it.
 * Otherwise one empty field could make a task read all of a huge file.
 */
const SCANNED_ROWS_MIN = 100_000;
/** With one or two levels of subtotals, as from SQL's ROLLUP, the rows add up to a multiple. */
const MULTIPLES = [2, 3];

/** How a file spells its numbers and its nulls. */
interface Spelling {
  readonly decimalMark?: DecimalMark | undefined;
  readonly nulls: readonly string[];
}

/** The field that may mark a record as a total. */
interface Label {
  readonly at: number;
  readonly kind: 'term' | 'words' | 'empty';
}

/** Returns true if the first field that is not blank is a term such as `Total` or `Sum:`. */
export function hasTotalLabel(fields: Fields): boolean {
  const first = fields.find((field) => !isBlankField(field)) ?? '';
  return first.length <= LABEL_LENGTH_MAX && TERM_ALONE.test(first);
}

function findLabel(fields: Fields, nulls: readonly string[]): Label | null {
  if (hasTotalLabel(fields))
    return { at: fields.findIndex((field) => !isBlankField(field)), kind: 'term' };
  const at = fields.findIndex(
    (field) => field.length <= LABEL_LENGTH_MAX && TERM_IN_WORDS.test(field),
  );
  if (at >= 0) return { at, kind: 'words' };
  const [first = ''] = fields;
  return fields.length > 1 && (isBlankField(first) || nulls.includes(first))
    ? { at: 0, kind: 'empty' }
    : null;
}

/** What is known of a record that is a total. */
export interface Total {
  readonly label: Label;
  /** True if it holds the sum of all other rows, so that skipping it alone is right. */
  readonly isProven: boolean;
  /** True if the file seems to have subtotals, or rows below this one, which no footer covers. */
  readonly needsFilter: boolean;
}

/** The sums of the columns in which the suspect has a number. */
class Sums {
  readonly values: number[] = [];
  /** How many numbers other than 0 each sum has. */
  readonly terms: number[] = [];
  rows = 0;

  add(numbers: readonly (number | undefined)[]): void {
    for (const [at, number] of numbers.entries()) {
      this.values[at] = (this.values[at] ?? 0) + (number ?? 0);
      this.terms[at] = (this.terms[at] ?? 0) + (number ? 1 : 0);
    }
    this.rows++;
  }
}

/**
 * Finds the subtotals in one column by their values. A subtotal equals the sum of the run of rows
 * above it. In `1, 2, 3, 5, 5, 8`, the 3 and the second 5 are subtotals, and the 8 is one of a
 * second level.
 */
class Subtotals {
  /** The number of levels of which the latest row is the subtotal. */
  level = 0;
  #sum = 0;
  /** For each level, the sums of all rows up to each place where a run may start, in cents. */
  readonly #starts = MULTIPLES.map(() => new Set([0]));

  add(number = 0): void {
    // Above a subtotal of the second level, each amount stands twice.
    if (this.level > 0 && this.#endsRun(2, number)) this.level = 2;
    else this.level = this.#endsRun(1, number) ? 1 : 0;
    this.#sum += number;
    for (const starts of this.#starts.slice(0, this.level)) starts.add(toCents(this.#sum));
  }

  #endsRun(level: number, number: number): boolean {
    const start = toCents(this.#sum - level * number);
    // A spreadsheet shows rounded amounts, but adds up the unrounded ones.
    const errors = Number.isInteger(this.#sum) ? [0] : [0, -1, 1, -2, 2];
    return number !== 0 && errors.some((error) => this.#starts[level - 1]!.has(start + error));
  }
}

function toCents(amount: number): number {
  return Math.round(amount * 100) + 0; // turns -0 into 0
}

/** Compares a suspect record with the other records of its file, which it gets in their order. */
export class TotalTest {
  readonly #suspect: Fields;
  readonly #label: Label;
  readonly #marks: readonly DecimalMark[];
  readonly #nulls: readonly string[];
  /** The positions of the suspect's numbers, and their values. */
  readonly #columns: readonly number[];
  readonly #amounts: readonly number[];
  readonly #ofAll = new Sums();
  /** The rows other than the totals that have a label. */
  readonly #ofDetails = new Sums();
  readonly #subtotals: readonly Subtotals[];
  /** The rows such as `North,,30` for the suspect `,,105`, which ROLLUP writes in any order. */
  readonly #ofGaps = new Sums();
  /** The rows since the last total or header. */
  #ofRun = new Sums();
  #isBelowSuspect = false;
  #hasRowsBelow = false;
  #hasOtherLabels = false;
  /** Whether a header or a total with a term divides the rows. */
  #hasDividers = false;
  /** Whether the record directly above the suspect, and that below it, is a row of data. */
  #hasDataAbove = false;
  #hasDataBelow: boolean | undefined;
  #hasNegatives = false;
  /** The fields that the suspect leaves blank, and that all rows without a label fill. */
  #gaps: readonly number[];
  /**
   * Whether another row has the suspect's label. In files that were joined, each has its total
   * beside a header. So a row directly `after header` does not count, and any other is `pending`
   * until a further row shows that no header follows it.
   */
  #recurrence: 'none' | 'after header' | 'pending' | 'recurs' = 'none';

  /** Returns null unless a record has a label and a number. */
  static open(fields: Fields, spelling: Spelling): TotalTest | null {
    const label = findLabel(fields, spelling.nulls);
    const test = label && new TotalTest(fields, label, spelling);
    return test !== null && test.#columns.length > 0 ? test : null;
  }

  private constructor(suspect: Fields, label: Label, { decimalMark, nulls }: Spelling) {
    this.#suspect = suspect;
    this.#label = label;
    this.#marks = decimalMark ? [decimalMark] : DECIMAL_MARKS.toReversed();
    this.#nulls = nulls;
    const positions = [...suspect.keys()];
    this.#columns = positions.filter((at) => this.#readNumber(suspect[at]) !== undefined);
    this.#amounts = this.#columns.map((at) => this.#readNumber(suspect[at])!);
    this.#subtotals = this.#columns.map(() => new Subtotals());
    this.#gaps = positions.filter((at) => isBlankField(suspect[at]!));
  }

  /** True once the suspect is known to be data. Further records then change nothing. */
  get isData(): boolean {
    if (this.#label.kind !== 'term' && this.#hasDataAbove && this.#hasDataBelow) return true;
    const { values, rows } = this.#ofDetails;
    if (rows < SCANNED_ROWS_MIN) return false;
    if (this.#isCategory) return true;
    if (this.#label.kind === 'term' || this.#hasNegatives) return false;
    const outgrows = (amount: number, at: number): boolean =>
      values[at]! > (MULTIPLES.at(-1)! + 1) * amount;
    return this.#amounts.every((amount, at) => amount === 0 || outgrows(amount, at));
  }

  get #isCategory(): boolean {
    const isLevel = this.#label.kind === 'term' && LEVEL.test(this.#suspect[this.#label.at]!);
    return this.#recurrence === 'recurs' && this.#gaps.length === 0 && !isLevel;
  }

  /** Takes the suspect's place among the records. */
  addSuspect(): void {
    if (this.#recurrence === 'pending') this.#recurrence = 'recurs';
    this.#isBelowSuspect = true;
  }

  addRepeatedHeader(): void {
    if (this.#recurrence !== 'recurs') this.#recurrence = 'after header';
    if (this.#isBelowSuspect) this.#hasDataBelow ??= false;
    else this.#hasDataAbove = false;
    this.#hasDividers = true;
    this.#ofRun = new Sums();
  }

  add(fields: Fields): void {
    if (this.isData) return;
    const numbers = this.#columns.map((at) => this.#readNumber(fields[at]));
    if (numbers.every((number) => number === undefined)) return; // a title or a note
    const { at } = this.#label;
    const hasSameLabel = fields[at]?.trim() === this.#suspect[at]?.trim();
    if (this.#recurrence === 'none' && hasSameLabel) this.#recurrence = 'pending';
    else if (this.#recurrence === 'pending') this.#recurrence = 'recurs';
    else if (this.#recurrence === 'after header') this.#recurrence = 'none';

    const kind = findLabel(fields, this.#nulls)?.kind;
    this.#hasNegatives ||= numbers.some((number = 0) => number < 0);
    this.#hasRowsBelow ||= this.#isBelowSuspect;
    this.#hasOtherLabels ||= hasSameLabel || (kind !== undefined && kind !== 'empty');
    // A row such as `All-purpose flour,3` is a total only if it adds up the rows above it.
    const addsUp = (number: number | undefined, each: number): boolean =>
      (this.#ofRun.terms[each] ?? 0) > 1 && isClose(this.#ofRun.values[each], number ?? 0, 0);
    const isTotal = kind === 'term' || (kind === 'words' && numbers.some(addsUp));
    this.#hasDividers ||= kind === 'term';
    const sharesGap = (field: string, each: number): boolean =>
      each > 0 && this.#isNull(field) && this.#isNull(this.#suspect[each] ?? '');
    if (kind === undefined && fields.some(sharesGap)) this.#ofGaps.add(numbers);
    this.#ofAll.add(numbers);
    for (const [each, subtotals] of this.#subtotals.entries()) subtotals.add(numbers[each]);
    if (kind === undefined)
      this.#gaps = this.#gaps.filter((each) => !isBlankField(fields[each] ?? ''));
    if (isTotal) this.#ofRun = new Sums();
    else for (const sums of [this.#ofDetails, this.#ofRun]) sums.add(numbers);
    if (this.#isBelowSuspect) this.#hasDataBelow ??= !isTotal;
    else this.#hasDataAbove = !isTotal;
  }

  /** Returns the verdict after the last record, or null if the suspect is data. */
  finish(): Total | null {
    if (this.#recurrence === 'pending') this.#recurrence = 'recurs';
    if (this.isData) return null;
    const label = this.#label;
    const isGrandTotal = this.#holds(this.#ofDetails);
    if (this.#isCategory && !isGrandTotal) return null;
    const all = this.#ofAll;
    const multiples = MULTIPLES.filter((times) => all.rows > 3 && this.#holds(all, times));
    // Each level of subtotals repeats the sum once.
    const hasRealSubtotals = multiples.some(
      (times) => this.#holds(all, times, times - 1) || this.#holds(this.#ofGaps),
    );
    // The sum of only some rows is evidence if labels or headers set those rows apart.
    const isGrouped =
      this.#hasDividers ||
      (this.#ofRun.rows === 0 && !this.#hasRowsBelow) ||
      label.kind === 'words';
    const holdsAny =
      (isGrandTotal && isGrouped) ||
      hasRealSubtotals ||
      this.#holds(all) ||
      (isGrouped && !this.#hasRowsBelow && this.#holds(this.#ofRun));
    if (label.kind !== 'term' && !holdsAny) return null;

    const exact = this.#amounts.flatMap((amount, at) =>
      amount === 0 ? [] : [isClose(all.values[at], amount, 0)],
    );
    const isExact = this.#listMainColumns().some((at) =>
      isClose(all.values[at], this.#amounts[at]!, 0),
    );
    const isProven =
      exact.includes(true) && (label.kind === 'term' ? isExact : !exact.includes(false));
    const hasSubtotals = multiples.length > 0;
    const needsFilter = this.#hasRowsBelow || (!isProven && (hasSubtotals || this.#hasOtherLabels));
    return { label, isProven, needsFilter };
  }

  /**
   * Returns the positions of the suspect's last and largest number. Its others are too often an id
   * or a count, for which 1 + 2 = 3 by chance.
   */
  #listMainColumns(): number[] {
    const sizes = this.#amounts.map(Math.abs);
    return [sizes.length - 1, sizes.indexOf(sizes.reduce((a, b) => Math.max(a, b)))];
  }

  /**
   * Returns true if several rows add up to `times` one of these numbers, in a column that ends with
   * so many `levels` of subtotals. A single equal number is no evidence.
   */
  #holds({ values, terms, rows }: Sums, times = 1, levels = 0): boolean {
    return this.#listMainColumns().some((at) => {
      // A spreadsheet saves each amount as it shows it, but adds up the unrounded ones.
      const places = /[.,](\d{1,2})\s*$/.exec(this.#suspect[this.#columns[at]!]!)?.[1]?.length;
      const rounding = places === undefined ? 0 : Math.sqrt(rows) / 10 ** places;
      return (
        (terms[at] ?? 0) > 1 &&
        this.#amounts[at] !== 0 &&
        this.#subtotals[at]!.level >= levels &&
        isClose(values[at], times * this.#amounts[at]!, rounding)
      );
    });
  }

  #isNull(field: string): boolean {
    return isBlankField(field) || this.#nulls.includes(field);
  }

  #readNumber(field = ''): number | undefined {
    for (const mark of this.#marks) {
      const numeral = toPlainNumeral(field, mark);
      if (numeral !== undefined) return Number(numeral);
    }
    return undefined;
  }
}

function isClose(sum: number | undefined, amount: number, rounding: number): boolean {
  return sum !== undefined && Math.abs(sum - amount) <= rounding + TOLERANCE * Math.abs(amount);
}
