// Decides whether a record is a total, such as `Total,3` below `Oak,1` and `Elm,2`. A run and
// `lisping head` both use this test.
//
// A label that is just a term for a total is enough. A weaker label also needs the sum of a column:
// one with further words, `All`, or an empty one. A label that recurs in its column is a category,
// as in a table of statistics with the rows `Female`, `Male` and `Total` for each year.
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
/** With subtotals that have no label, as from SQL's ROLLUP, the rows add up to a multiple. */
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
  readonly #ofUnlabeled = new Sums();
  /** The rows between the suspect and the total or the header before it. */
  #ofGroup = new Sums();
  #isBelowSuspect = false;
  #hasRowsBelow = false;
  #hasOtherLabels = false;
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
    this.#gaps = positions.filter((at) => isBlankField(suspect[at]!));
  }

  /** True once the suspect is known to be data. Further records then change nothing. */
  get isData(): boolean {
    const { values, rows } = this.#ofUnlabeled;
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
    if (!this.#isBelowSuspect) this.#ofGroup = new Sums();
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
    this.#ofAll.add(numbers);
    if (kind === undefined) {
      this.#ofUnlabeled.add(numbers);
      this.#gaps = this.#gaps.filter((each) => !isBlankField(fields[each] ?? ''));
    }
    if (this.#isBelowSuspect) return;
    if (kind === undefined || kind === 'empty') this.#ofGroup.add(numbers);
    else this.#ofGroup = new Sums();
  }

  /** Returns the verdict after the last record, or null if the suspect is data. */
  finish(): Total | null {
    if (this.#recurrence === 'pending') this.#recurrence = 'recurs';
    if (this.isData) return null;
    const label = this.#label;
    const isGrandTotal = this.#holds(this.#ofUnlabeled);
    if (this.#isCategory && !isGrandTotal) return null;
    const all = this.#ofAll;
    const hasSubtotals = all.rows > 3 && MULTIPLES.some((times) => this.#holds(all, times));
    const holdsAny =
      isGrandTotal ||
      hasSubtotals ||
      this.#holds(all) ||
      (!this.#hasRowsBelow && this.#holds(this.#ofGroup));
    if (label.kind !== 'term' && !holdsAny) return null;

    const exact = this.#amounts.flatMap((amount, at) =>
      amount === 0 ? [] : [isClose(all.values[at], amount, 0)],
    );
    const isProven = exact.includes(true) && (label.kind === 'term' || !exact.includes(false));
    const needsFilter = this.#hasRowsBelow || (!isProven && (hasSubtotals || this.#hasOtherLabels));
    return { label, isProven, needsFilter };
  }

  /**
   * Returns true if the rows add up to `times` the suspect's last or largest number. Its others are
   * too often an id or a count, for which 1 + 2 = 3 by chance. So is a single equal number.
   */
  #holds({ values, terms, rows }: Sums, times = 1): boolean {
    const sizes = this.#amounts.map(Math.abs);
    const largest = sizes.indexOf(sizes.reduce((a, b) => Math.max(a, b)));
    return [sizes.length - 1, largest].some((at) => {
      // A spreadsheet saves each amount as it shows it, but adds up the unrounded ones.
      const places = /[.,](\d{1,2})\s*$/.exec(this.#suspect[this.#columns[at]!]!)?.[1]?.length;
      const rounding = places === undefined ? 0 : Math.sqrt(rows) / 10 ** places;
      return (
        (terms[at] ?? 0) > 1 &&
        sizes[at] !== 0 &&
        isClose(values[at], times * this.#amounts[at]!, rounding)
      );
    });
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
