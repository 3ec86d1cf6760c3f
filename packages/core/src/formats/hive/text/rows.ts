// Makes rows of the lines of a text file or a SequenceFile, as Hive's LazySimpleSerDe does.
import {
  assert,
  LispingError,
  plural,
  shorten,
  type FileBase,
  type FormatContext,
  type TextLayout,
} from '@lisping/core';
import { createMalformedHandler, type OnMalformed } from '../../malformed.ts';
import { mayBeAbsent } from '../../schema/read-row.ts';
import type { Column } from '../../schema/column.ts';
import { acceptsInvalidText } from '../../text/invalid-text.ts';
import { INVALID_MARK } from '../../text/marked-text.ts';
import { isScalar, type Field } from '../../types/column-type.ts';
import type { HiveRead } from '../hive-read.ts';
import {
  assertReadableByPosition,
  LIST_ALL_COLUMNS_HINT,
  listStoredColumns,
  type StoredColumns,
} from '../stored-columns.ts';
import { createFindEnd, DEFAULT_TEXT_LAYOUT, type FindEnd } from './delimiters.ts';
import { createFieldParser, SurplusFieldsError, type FieldSource } from './fields.ts';
import { chooseShortcut, NO_SHORTCUT } from './shortcuts.ts';

export function findTextLayout(base: FileBase | undefined): TextLayout {
  return base?.table?.textLayout ?? DEFAULT_TEXT_LAYOUT;
}

/**
 * Parses the lines of one split. It finds the bounds of all fields, and parses only those that are
 * read.
 */
export class RowParser implements FieldSource {
  readonly file: string;
  readonly layout: TextLayout;
  readonly allowsSurplus: boolean;
  readonly #context: FormatContext;
  readonly #stored: StoredColumns;
  readonly #onMalformed: OnMalformed;
  readonly #findEnd: FindEnd;
  readonly #toRow: (line: string, offset: number) => object | undefined;
  /**
   * Field `i` of the current line starts at `#starts[i]`, and ends just before `#starts[i + 1]`.
   */
  readonly #starts: number[] = [0];
  /** The positions of the fields that are parsed. */
  readonly #usedPositions = new Set<number>();
  #fieldCount = 0;
  #offset = 0;

  constructor({ schema, matcher }: HiveRead, file: string, context: FormatContext) {
    this.file = file;
    this.layout = findTextLayout(context.base);
    this.#context = context;
    this.#stored = listStoredColumns(schema, file, context.base);
    assertReadableByPosition(this.#stored, file);
    this.allowsSurplus = this.#stored.source === 'metastore';
    this.#onMalformed = createMalformedHandler(matcher.skipsMalformed, context);
    this.#findEnd = createFindEnd(this.layout, 0);
    const names = this.#stored.columns.map(({ name }) => name);
    this.#toRow = matcher.matchFile(file, names, context).createRowBuilder<string>({
      createGetter: ({ column, index }) => this.#createGetter(column, index),
      toText: (line) => line,
    });
  }

  /** Returns undefined for a line that is skipped or rejected as malformed. */
  parse(line: string, offset: number): object | undefined {
    this.#offset = offset;
    try {
      this.#findFields(line);
      return this.#toRow(line, offset);
    } catch (error) {
      if (!(error instanceof SurplusFieldsError)) throw error;
      const record = { input: this.file, offset, text: line };
      this.#onMalformed({ problem: error.message, hint: LIST_ALL_COLUMNS_HINT, record });
      return undefined;
    }
  }

  /** Returns whether to parse a line with invalid bytes. They count only in a used field. */
  acceptsInvalid(text: string, offset: number, marked: string): boolean {
    for (let start = 0, position = 0; start <= marked.length; position++) {
      const end = this.#findEnd(marked, start);
      if (this.#usedPositions.has(position) && marked.slice(start, end).includes(INVALID_MARK)) {
        const found = { record: { input: this.file, offset, text } };
        return acceptsInvalidText(this.#context, 'hive', found, this.#onMalformed);
      }
      start = end + 1;
    }
    return true;
  }

  onInvalid(field: Field, text: string): void {
    this.#reportLoss(field, text, 'reads it as null');
  }

  onRounded(field: Field, text: string): void {
    if (this.#stored.source === 'schema') this.#reportLoss(field, text, 'drops some of its digits');
  }

  #findFields(line: string): void {
    let count = 0;
    for (let start = 0; start <= line.length;) {
      start = this.#findEnd(line, start) + 1;
      this.#starts[++count] = start;
    }
    this.#fieldCount = count;
    const known = this.#stored.columns.length;
    if (count > known && !this.allowsSurplus) throw new SurplusFieldsError('A line', count, known);
  }

  #createGetter(column: Column, position: number): (line: string) => unknown {
    const stored = this.#stored.columns[position];
    assert(stored !== undefined, 'only a stored column is parsed');
    this.#usedPositions.add(position);
    const parse = createFieldParser(stored, column, 1, this);
    const shortcut = isScalar(column)
      ? chooseShortcut(stored.type, column.type, this.layout)
      : NO_SHORTCUT;
    const warnsIfAbsent = column.isNullable && !mayBeAbsent(column, this.#context.base);
    const { nullText } = this.layout;
    const starts = this.#starts;
    return (line) => {
      if (position >= this.#fieldCount) {
        if (warnsIfAbsent) this.#reportAbsent(column);
        return parse(undefined);
      }
      const start = starts[position]!;
      const end = starts[position + 1]! - 1;
      if (end - start === nullText.length && line.startsWith(nullText, start))
        return parse(nullText);
      return shortcut(line, start, end) ?? parse(line.slice(start, end));
    };
  }

  #reportAbsent({ name }: Column): void {
    this.#context.warn('LISPING_W_MISSING_COLUMN.records', () => ({
      message: `The line at byte ${this.#offset} of ${this.file} has only ${plural(this.#fieldCount, 'field')}, so column "${name}" is null there`,
      hint: `If the table has gained the column since, add \`optional: ['${name}']\` to the format. If its delimiter is not Ctrl-A, read it as table://DATABASE.NAME, or with csv().`,
    }));
  }

  #reportLoss({ path }: Field, text: string, outcome: string): void {
    const describe = (): string =>
      `Column "${path}" is ${shorten(JSON.stringify(text), 100)} in ${this.file} at byte ${this.#offset}. That does not fit its type, so Hive ${outcome}`;
    if (this.#context.isRewrite === true) {
      throw new LispingError('LISPING_E_TABLE_MISMATCH', describe(), {
        hint: "The run would replace this file, and lose the value. The table is unchanged. Declare a type that holds it, such as 'string?'.",
      });
    }
    // The schema of a table is checked against its metastore, so the run gives Hive's own answer.
    const isOfTable = this.#context.base?.table !== undefined;
    const kind = isOfTable ? 'LISPING_W_INVALID_FIELD.table' : 'LISPING_W_INVALID_FIELD';
    this.#context.warn(kind, () => ({ message: describe() }));
  }
}
