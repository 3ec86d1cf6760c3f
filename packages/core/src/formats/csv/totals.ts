// Decides whether a record is a total, such as `Total,3` below `Oak,1` and `Elm,2`. A run and
// `lisping head` both use this test.
//
// A label that is just a term for a total is enough. A weaker label also needs the sum of a column:
// one with further words, `All`, or an empty one. A label that recurs in its column is a category,
// as in a table of statistics with the rows `Female`, `Male` and `Total` for each year.
import { DECIMAL_MARKS, toPlainNumeral, type DecimalMark } from '../types/number-spellings.ts';
import { isBlankField } from './non-rows.ts';

type Fields = readonly string[];

const TERM = String.raw`(?:(?:grand |sub-?)?tota(?:ls?|le|al|ux)|sum(?:m[ae])?|gesamt\w{0,30}|итого|合[計计]|[總総总][計计]|합계)`;
const TERM_ALONE = new RegExp(String.raw`^[^\p{L}\d]*${TERM}\P{L}*$`, 'iu');
const TERM_IN_WORDS = new RegExp(String.raw`(?<!\p{L})${TERM}(?!\p{L})|^\s*all(?!\p{L})`, 'iu');
/** A longer field is prose, and no label. */
const LABEL_LENGTH_MAX = 80;

/** Sums of doubles differ by up to this share. */
const TOLERANCE = 1e-6;
/**
 * After this many rows, the test of a weak label ends as soon as the sums have outgrown it.
 * Otherwise one empty field could make a task read all of a huge file.
 */
const PATIENT_ROWS = 100_000;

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

function findLabel(fields: Fields): Label | null {
  if (hasTotalLabel(fields))
    return { at: fields.findIndex((field) => !isBlankField(field)), kind: 'term' };
  const at = fields.findIndex(
    (field) => field.length <= LABEL_LENGTH_MAX && TERM_IN_WORDS.test(field),
  );
  if (at >= 0) return { at, kind: 'words' };
  return fields.length > 1 && isBlankField(fields[0]!) ? { at: 0, kind: 'empty' } : null;
}

/** What is known of a record that is a total. */
export interface Total {
  readonly label: Label;
  /** True if it holds the sum of all other rows, so that skipping it alone is right. */
  readonly isProven: boolean;
  /** True if the file seems to have subtotals too, or has rows below this one. */
  readonly isAmongRows: boolean;
}

/** The sums of the columns in which the suspect has a number. */
class Sums {
  readonly values: number[] = [];
  rows = 0;

  add(numbers: readonly (number | undefined)[]): void {
    for (const [at, number] of numbers.entries())
      this.values[at] = (this.values[at] ?? 0) + (number ?? 0);
    this.rows++;
  }
}

/** Compares a suspect record with the other records of its file, which it gets in their order. */
export class TotalTest {
  readonly #suspect: Fields;
  readonly #label: Label;
  readonly #marks: readonly DecimalMark[];
  /** The positions of the suspect's numbers, and their values. */
  readonly #columns: readonly number[];
  readonly #amounts: readonly number[];
  readonly #ofAll = new Sums();
  readonly #ofUnlabeled = new Sums();
  /** The rows between the suspect and the total or the header before it. */
  #ofGroup = new Sums();
  #isBelowSuspect = false;
  #isAmongRows = false;
  #hasOtherLabels = false;
  #hasNegatives = false;
  /** The fields that the suspect leaves blank, and that all rows without a label fill. */
  #gaps: readonly number[];
  /**
   * In files that were joined, each has its total beside a header. So the label `recurs` only once
   * another row has followed it.
   */
  #recurrence: 'none' | 'after header' | 'pending' | 'recurs' = 'none';

  /** Returns null unless a record has a label and a number. */
  static open(fields: Fields, mark: DecimalMark | undefined): TotalTest | null {
    const label = findLabel(fields);
    const test = label && new TotalTest(fields, label, mark ? [mark] : DECIMAL_MARKS.toReversed());
    return test !== null && test.#columns.length > 0 ? test : null;
  }

  private constructor(suspect: Fields, label: Label, marks: readonly DecimalMark[]) {
    this.#suspect = suspect;
    this.#label = label;
    this.#marks = marks;
    const positions = [...suspect.keys()];
    this.#columns = positions.filter((at) => this.#readNumber(suspect[at]) !== undefined);
    this.#amounts = this.#columns.map((at) => this.#readNumber(suspect[at])!);
    this.#gaps = positions.filter((at) => isBlankField(suspect[at]!));
  }

  /** True once the suspect is known to be data. Further records then change nothing. */
  get isData(): boolean {
    if (this.#recurrence === 'recurs' && this.#gaps.length === 0) return true;
    const { values, rows } = this.#ofUnlabeled;
    if (this.#label.kind === 'term' || this.#hasNegatives || rows < PATIENT_ROWS) return false;
    return this.#amounts.every((amount, at) => amount === 0 || values[at]! > 1.01 * amount);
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

    const kind = findLabel(fields)?.kind;
    this.#hasNegatives ||= numbers.some((number = 0) => number < 0);
    this.#isAmongRows ||= this.#isBelowSuspect;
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
    // Two equal numbers in a row are common, so one row is no evidence for a weak label.
    const holds = ({ values, rows }: Sums): boolean =>
      rows >= (label.kind === 'term' ? 1 : 2) &&
      this.#amounts.some(
        (amount, at) =>
          amount !== 0 && Math.abs(values[at]! - amount) <= TOLERANCE * Math.abs(amount),
      );
    if (label.kind !== 'term' && ![this.#ofAll, this.#ofUnlabeled, this.#ofGroup].some(holds))
      return null;
    const isProven = holds(this.#ofAll);
    return {
      label,
      isProven,
      isAmongRows: this.#isAmongRows || (!isProven && this.#hasOtherLabels),
    };
  }

  #readNumber(field = ''): number | undefined {
    for (const mark of this.#marks) {
      const numeral = toPlainNumeral(field, mark);
      if (numeral !== undefined) return Number(numeral);
    }
    return undefined;
  }
}
