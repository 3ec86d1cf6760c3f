// Writes the lines of JSON Lines, with or without a schema.
import {
  builtInOutput,
  describeValue,
  isDate,
  isDecimal,
  RefusedValueError,
  validateRow,
  withPath,
  type OutputFormat,
} from '@lisping/core';
import {
  createValuesOf,
  refuseValue,
  type Encoder,
  type OutputColumns,
} from '../schema/write-row.ts';
import type { Field, MapType } from '../types/column-type.ts';
import { isRow } from '../types/convert.ts';
import { declareColumns } from '../types/declaration.ts';
import { STRING } from '../types/strings.ts';
import { printDate } from '../types/time-text.ts';
import { compactJson } from './embedded.ts';

/** Without a schema, a line is the key, or `[key, value]` if there is a value. */
export function jsonOutput(output: OutputColumns | null): OutputFormat {
  const format = output === null ? untypedLine : createTypedLine(output);
  const fileSchema = {
    format: 'jsonLines',
    columns: output && declareColumns(output.columns),
  } as const;
  return { ...builtInOutput('jsonLines', () => ({ header: '', format })), fileSchema };
}

function untypedLine(key: unknown, value: unknown): string {
  const row = value === undefined ? key : [key, value];
  validateRow(row);
  try {
    return `${needsOwnJson(row) ? jsonOf(row) : JSON.stringify(row)}\n`;
  } catch (error) {
    throw withPath(error, row);
  }
}

/**
 * Returns whether a row has a value that `JSON.stringify` would refuse or write differently from
 * `jsonOf`.
 */
function needsOwnJson(value: unknown): boolean {
  if (typeof value === 'number') return !Number.isFinite(value);
  if (typeof value !== 'object' || value === null) return typeof value === 'bigint';
  if (Array.isArray(value)) return value.some(needsOwnJson);
  if (Object.getPrototypeOf(value) !== Object.prototype) return true;
  for (const name in value) if (needsOwnJson(value[name as never])) return true;
  return false;
}

const TO_JSON: Encoder = (field) => {
  const { type } = field;
  if (type.json === 'embedded') return (value) => embed(String(value), field);
  if (type === STRING) return (value) => quote(String(value));
  const { toText } = type;
  // Times and Base64 have no characters to escape.
  return type.json === 'quoted' ? (value, path) => `"${toText(value, path)}"` : toText;
};

/**
 * Returns the text of a `json` field on one line. The text `null` is read back as null, so the
 * field must allow null.
 */
function embed(json: string, field: Field): string {
  const text = compactJson(json);
  return text === 'null' && !field.isNullable ? refuseValue(field, null) : text;
}

/**
 * Matches a control character, a quote, a backslash or any surrogate. Only a lone one needs an
 * escape.
 */
const MAY_NEED_ESCAPE = /[^ !#-[\]-\ud7ff\ue000-\uffff]/;

/** Returns the same as `JSON.stringify`, which takes several times as long for a short string. */
function quote(text: string): string {
  return MAY_NEED_ESCAPE.test(text) ? JSON.stringify(text) : `"${text}"`;
}

function createTypedLine(
  output: OutputColumns,
  encoder: Encoder = TO_JSON,
): (key: unknown, value: unknown) => string {
  const valuesOf = createValuesOf(output, encoder);
  const print = createStructPrinter(output.columns);
  return (key, value) => `${print(valuesOf(key, value))}\n`;
}

/** Shows the rows of a binary format as lines. Unlike JSON, these hold NaN and infinities. */
export function jsonView(output: OutputColumns): OutputFormat {
  const format = createTypedLine(output, (field) => {
    // A binary format holds the text `null` in any `json` field.
    const encode = TO_JSON({ ...field, isNullable: true });
    return (value, path) =>
      typeof value === 'number' && !Number.isFinite(value) ? `"${value}"` : encode(value, path);
  });
  return builtInOutput('jsonLines', () => ({ header: '', format }));
}

/**
 * Returns whether a map is written as an object, as Spark and DuckDB expect. Any other is a list of
 * pairs.
 */
export function isWrittenAsObject({ key }: MapType): boolean {
  return key.type === STRING;
}

/** Returns the JSON of a value from `ValuesOf`, whose scalars are JSON already. */
type Print = (value: unknown) => string;

function createPrinter(field: Field): Print {
  const { type } = field;
  switch (type.kind) {
    case 'scalar':
      return (value) => (typeof value === 'string' ? value : 'null');
    case 'list':
      return createListPrinter('[', createPrinter(type.item), ']');
    case 'struct':
      return createStructPrinter(type.fields);
    case 'map': {
      const pair = [type.key, type.value];
      return isWrittenAsObject(type)
        ? createListPrinter('{', createTuplePrinter(pair, ['', ':'], ''), '}')
        : createListPrinter('[', createTuplePrinter(pair, ['[', ','], ']'), ']');
    }
  }
}

function createListPrinter(open: string, printItem: Print, close: string): Print {
  return (items) => {
    if (!Array.isArray(items)) return 'null';
    let text = open;
    for (let at = 0; at < items.length; at++) text += (at > 0 ? ',' : '') + printItem(items[at]);
    return text + close;
  };
}

function createStructPrinter(fields: readonly Field[]): Print {
  // A row has no fields if the directories hold all its columns.
  if (fields.length === 0) return () => '{}';
  const prefixes = fields.map(({ name }, at) => (at > 0 ? ',' : '{') + labelOf(name));
  return createTuplePrinter(fields, prefixes, '}');
}

/** Prints the value of each field after its prefix, and then `close`. */
function createTuplePrinter(
  fields: readonly Field[],
  prefixes: readonly string[],
  close: string,
): Print {
  const printers = fields.map(createPrinter);
  return (values) => {
    if (!Array.isArray(values)) return 'null';
    let text = '';
    for (let at = 0; at < values.length; at++) text += prefixes[at] + printers[at]!(values[at]);
    return text + close;
  };
}

const LABELS_MAX = 1024;
/** The text `"name":` for the names that rows have had. Most rows repeat the same few. */
const labels = new Map<string, string>();

function labelOf(name: string): string {
  let label = labels.get(name);
  if (label === undefined) {
    label = `${JSON.stringify(name)}:`;
    if (labels.size < LABELS_MAX) labels.set(name, label);
  }
  return label;
}

function objectJson(object: Record<string, unknown>): string {
  let members = '';
  for (const name of Object.keys(object))
    members += (members === '' ? '' : ',') + labelOf(name) + jsonOf(object[name]);
  return `{${members}}`;
}

const arrayJson = createListPrinter('[', jsonOf, ']');

function jsonOf(value: unknown): string {
  if (typeof value === 'string') return quote(value);
  if (value === null || typeof value === 'boolean') return String(value);
  if (typeof value === 'number' && Number.isFinite(value)) return String(value);
  if (typeof value === 'bigint' || isDecimal(value)) return value.toString();
  if (Array.isArray(value)) return arrayJson(value);
  if (isRow(value)) return objectJson(value);
  if (isDate(value) && !Number.isNaN(value.getTime())) return `"${printDate(value)}"`;
  const what = isDate(value) ? 'an invalid Date' : describeValue(value);
  const hint =
    value instanceof Uint8Array
      ? "Write it as Base64, with a schema that gives it the type 'bytes'."
      : 'Replace it with null or a string.';
  throw new RefusedValueError(value, `JSON cannot hold ${what}`, hint);
}
