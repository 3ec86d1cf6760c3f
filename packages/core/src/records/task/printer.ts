// Formats the job's output as `key TAB value` lines. By default, strings and bytes are written as
// they are and other values as JSON. Only characters that would break a line's structure are
// escaped: LF, CR, and a TAB in a key that is followed by a value. No reader can tell such an
// escape from a backslash in the data, so it is a stop. Between the passes of a pipeline,
// backslashes are escaped too, so that the next pass can restore the text.
import type { ByteWriter } from '../bytes/byte-writer.ts';
import { writeEscapedUtf8, writeTextOrBytes, writeUtf8 } from '../bytes/utf8-encode.ts';
import type { Codec, Role } from '../codec/codec.ts';
import { ESCAPES } from '../codec/escape.ts';
import { json, writeJson } from '../codec/json.ts';
import { wireOf } from '../codec/wire.ts';
import { assert } from '../errors/assert.ts';
import { recordText } from '../errors/describe.ts';
import { missingKeyError } from '../errors/invalid-value.ts';
import { LispingError } from '../errors/lisping-error.ts';
import { isOutputFormat, type PartFormatter } from '../job/output-format.ts';
import { instructionsIn } from '../exchange/instructions.ts';
import { withOverrides } from '../with-overrides.ts';
import type { CounterSet } from './counters.ts';
import type { Position } from './position.ts';
import type { FailureTracker } from './failure-tracker.ts';
import type { TaskConfig } from './config.ts';

const TAB = 0x09;
const LF = 0x0a;
const BACKSLASH = 0x5c;
const BOM = '\uFEFF';
const SAMPLE_LENGTH = 80; // the characters of a key or value that a warning shows

// Escape tables: for each byte, the character to write after a backslash, or 0 if the byte is not
// escaped.
const BREAKS_LINE: Uint8Array = new Uint8Array(256);
BREAKS_LINE[0x0a] = 0x6e;
BREAKS_LINE[0x0d] = 0x72;
const BREAKS_KEY: Uint8Array = BREAKS_LINE.slice();
BREAKS_KEY[0x09] = 0x74;
const REVERSIBLE_LINE: Uint8Array = BREAKS_LINE.slice();
REVERSIBLE_LINE[BACKSLASH] = BACKSLASH;

/**
 * The escape tables for one field of a line: in the final output, and in that for the next pass.
 */
interface FieldEscapes {
  readonly readable: Uint8Array;
  readonly reversible: Uint8Array;
}

const BEFORE_TAB: FieldEscapes = { readable: BREAKS_KEY, reversible: ESCAPES };
const AT_LINE_END: FieldEscapes = { readable: BREAKS_LINE, reversible: REVERSIBLE_LINE };

/** Appends the output line for a pair. Fails the task if the pair cannot be encoded. */
export interface Printer {
  (out: ByteWriter, key: unknown, value: unknown): void;
  /** Appends what follows the last pair. */
  readonly end?: (out: ByteWriter) => void;
}

/** The state of the task that a printer reports to. */
interface PrinterContext {
  readonly failures: FailureTracker;
  readonly counters: CounterSet;
  readonly position: Position;
}

/** Creates the printer of one part, which uses the job's `output` or the default format. */
export function createPrinter(config: TaskConfig, context: PrinterContext): Printer {
  const { output, escapesBackslash: feedsNextPass } = config.job;
  if (isOutputFormat(output)) {
    const { target, isUpdate = false } = instructionsIn(config.parameters);
    const format = target === undefined ? output : output.into?.(target);
    assert(format !== undefined, 'only a format that can fit a table writes to one');
    const part = format.openOutput((kind, describe) => context.counters.warn(kind, describe));
    // An archive holds Parquet or partitions.
    const hasColumns = output.typeOf !== undefined || output.archived !== undefined;
    return createFormatPrinter(
      isUpdate && hasColumns ? refusingNullRows(part) : part,
      context.failures,
      config,
    );
  }
  const print = createLinePrinter(
    chooseFieldWriter(output, config, context),
    context.failures,
    config,
  );
  return feedsNextPass ? keepingBom(print) : print;
}

/**
 * Makes an update refuse a row that is null or false. A schema with one column would store it as
 * that column's value, and erase the old one. For JSON without a schema, only the commit can tell
 * whether the old rows were objects.
 */
function refusingNullRows(part: PartFormatter): PartFormatter {
  return withOverrides(part, {
    format(row, value) {
      if (row !== null && row !== false) return part.format(row, value);
      throw new LispingError('LISPING_E_ROW', `The update would write ${row} in place of a row`, {
        hint: 'Make each function of map(), updateWhere() and merge() return a whole row: the old one, if it does not change. To delete rows, use deleteWhere().',
      });
    },
  });
}

function chooseFieldWriter(
  codec: Codec<unknown> | null,
  config: TaskConfig,
  { counters, position }: PrinterContext,
): FieldWriter {
  const { job } = config;
  if (codec !== null) return createCodecWriter(codec);
  if (job.escapesBackslash) return createReversibleWriter();
  // The caller of `run()` gets the pairs as they were emitted, so an escape loses nothing.
  if (instructionsIn(config.parameters).returnsPairs) return createReadableWriter(() => {});
  const isMapTask = 'file' in config;
  return createReadableWriter((item, role) =>
    counters.warn('LISPING_W_OUTPUT_ESCAPED', () => {
      const where = isMapTask
        ? `at byte ${position.offset} of ${position.input}`
        : `in ${position.input}`;
      return { message: describeEscape(item, role, where) };
    }),
  );
}

function createLinePrinter(
  writeField: FieldWriter,
  failures: FailureTracker,
  { onResult }: TaskConfig,
): Printer {
  return (out, key, value) => {
    let role: Role = 'key';
    try {
      if (key === undefined) throw missingKeyError();
      writeField(out, key, value === undefined ? AT_LINE_END : BEFORE_TAB, role);
      if (value !== undefined) {
        role = 'value';
        out.writeByte(TAB);
        writeField(out, value, AT_LINE_END, role);
      }
    } catch (cause) {
      throw failures.encodingFailed(role, cause);
    }
    out.writeByte(LF);
    onResult?.(key, value);
  };
}

/**
 * The next pass drops a byte order mark, so a part whose first key starts with one gets another.
 */
function keepingBom(print: Printer): Printer {
  let isFirst = true;
  return (out, key, value) => {
    if (isFirst && startsWithBom(key)) writeUtf8(out, BOM);
    isFirst = false;
    print(out, key, value);
  };
}

function startsWithBom(key: unknown): boolean {
  if (typeof key === 'string') return key.startsWith(BOM);
  return key instanceof Uint8Array && key[0] === 0xef && key[1] === 0xbb && key[2] === 0xbf;
}

function createFormatPrinter(
  formatter: PartFormatter,
  failures: FailureTracker,
  { onResult }: TaskConfig,
): Printer {
  let isEmpty = true;
  const print: Printer = (out, key, value) => {
    if (key === undefined) throw failures.encodingFailed('key', missingKeyError());
    try {
      const record = formatter.format(key, value);
      if (isEmpty) writeUtf8(out, formatter.header);
      writeTextOrBytes(out, record);
    } catch (cause) {
      throw failures.encodingFailed('value', cause);
    }
    isEmpty = false;
    onResult?.(key, value);
  };
  const end = (out: ByteWriter): void =>
    writeTextOrBytes(out, isEmpty ? '' : (formatter.footer?.() ?? ''));
  return Object.assign(print, { end });
}

type FieldWriter = (out: ByteWriter, item: unknown, escapes: FieldEscapes, role: Role) => void;

type OnEscape = (item: string | Uint8Array, role: Role) => void;

function createReadableWriter(onEscape: OnEscape): FieldWriter {
  return (out, item, { readable }, role) => {
    if (typeof item === 'string') {
      if (writeEscapedUtf8(out, item, readable)) onEscape(item, role);
    } else if (item instanceof Uint8Array) {
      if (writeEscapedBytes(out, item, readable)) onEscape(item, role);
    } else writeJson(out, item);
  };
}

function describeEscape(item: string | Uint8Array, role: Role, where: string): string {
  const text = recordText(item).slice(0, SAMPLE_LENGTH);
  const what = role === 'key' ? 'A tab or line break' : 'A line break';
  return `${what} in the output ${role} ${JSON.stringify(text)} needs a backslash escape that cannot be read back, ${where}`;
}

function createReversibleWriter(): FieldWriter {
  return (out, item, { reversible }) => {
    const needsJson = typeof item === 'object' && !(item instanceof Uint8Array);
    const field = needsJson ? json().encode(item) : item;
    if (typeof field === 'string') writeEscapedUtf8(out, field, reversible);
    else if (field instanceof Uint8Array) writeEscapedBytes(out, field, reversible);
    else writeJson(out, field);
  };
}

function createCodecWriter(codec: Codec<unknown>): FieldWriter {
  const wire = wireOf(codec);
  // Output is not grouped, so a JSON key keeps the order of its properties.
  if (wire.name === 'json') return (out, item) => writeJson(out, item);
  return (out, item, _escapes, role) => wire.write(out, item, role);
}

/** Returns whether it escaped anything. */
function writeEscapedBytes(out: ByteWriter, bytes: Uint8Array, escapes: Uint8Array): boolean {
  const start = out.length;
  for (let at = 0; at < bytes.length; at++) {
    const byte = bytes[at]!;
    const letter = escapes[byte]!;
    if (letter !== 0) out.writeByte(BACKSLASH);
    out.writeByte(letter === 0 ? byte : letter);
  }
  return out.length - start > bytes.length;
}
