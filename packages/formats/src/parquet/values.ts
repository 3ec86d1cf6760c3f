// Gives physical values the meaning of their logical types, as LogicalTypes.md in apache/parquet-format
// defines it. hyparquet's own conversion rounds decimals and timestamps, so it is not used.
import type { SchemaElement, SchemaTree } from 'hyparquet';
import {
  dateOf,
  dateRangeError,
  decimalText,
  millisecondOf,
  timestampText,
} from '../binary/exact-values.ts';
import { hyparquetConvert } from '../libraries.ts';
import type { Column } from '../schema/schema.ts';

export const DAY_MS = 86_400_000;
const DAY_NS = 86_400_000_000_000n;
const JULIAN_DAY_OF_1970 = 2_440_588n;
/** Larger powers of ten are not exact. */
export const EXACT_SCALE_MAX = 22;
const SCALE_MAX = 1000;

/** The parameter has the physical type of the column. */
export type Convert = (value: never) => unknown;

const identity: Convert = (value) => value;

/** Names a node's type, whether the file has a logical type or only the older converted type. */
export function kindOf({
  logical_type: logical,
  converted_type: converted,
  type,
}: SchemaElement): string {
  if (logical?.type === 'TIMESTAMP') return `TIMESTAMP_${logical.unit}`;
  if (logical?.type === 'INTEGER' && !logical.isSigned) return `UINT_${logical.bitWidth}`;
  return logical?.type ?? converted ?? type ?? 'group';
}

/** Whether a leaf is decoded as UTF-8. Old writers do not mark strings, so a schema can say so. */
export function isText(element: SchemaElement, wanted?: Column['type']): boolean {
  const kind = kindOf(element);
  if (kind === 'BYTE_ARRAY') return wanted === 'string';
  return /BYTE_ARRAY/.test(element.type ?? '') && /^(STRING|UTF8|ENUM|JSON)$/.test(kind);
}

/** Returns the type with which a schema reads a column, or null if there is none. */
export function schemaTypeOf({ element, children }: SchemaTree): Column['type'] | null {
  const kind = kindOf(element);
  if (children.length > 0 || element.repetition_type === 'REPEATED') return null;
  if (isText(element, 'string') || kind === 'UUID') return 'string';
  if (/^(DATE|TIMESTAMP|INT96)/.test(kind)) return 'date';
  if (/^(DECIMAL|FLOAT|DOUBLE)/.test(kind)) return 'number';
  if (element.type === 'INT32' || element.type === 'INT64') return 'int';
  return kind === 'BOOLEAN' ? 'boolean' : null;
}

/**
 * Converts the values of a column. The fields of its groups are named by their positions. `wanted`
 * is its type in a schema, which can save a detour through text.
 */
export function converterOf(node: SchemaTree, wanted?: Column['type']): Convert {
  const convert =
    node.children.length === 0 ? leafConverter(node.element, wanted) : groupConverter(node);
  if (node.element.repetition_type === 'REPEATED')
    return (values: never[]) => values.map((value) => convert(value));
  return convert === identity ? identity : (value) => (value === null ? null : convert(value));
}

type Fields = Readonly<Record<number, never>>;

function groupConverter({ element, children }: SchemaTree): Convert {
  const kind = kindOf(element);
  const [inner] = children as [SchemaTree];
  const wraps = children.length === 1 && inner.element.repetition_type === 'REPEATED';
  if (wraps && kind.startsWith('MAP') && inner.children.length > 0) {
    const [key, value] = inner.children.map((child) => converterOf(child));
    return (map: { 0: Fields[] }) =>
      map[0].map((entry) => [key!(entry[0]!), value ? value(entry[1]!) : null]);
  }
  if (wraps && kind === 'LIST') {
    // In old files, the repeated field is the element itself.
    const [only, ...others] = inner.children;
    const isOld =
      only === undefined ||
      others.length > 0 ||
      only.element.repetition_type === 'REPEATED' ||
      ['array', `${element.name}_tuple`].includes(inner.element.name);
    const convert = converterOf(isOld ? inner : only);
    if (isOld) return (list: Fields) => convert(list[0]!);
    return (list: { 0: Fields[] }) => list[0].map((item) => convert(item[0]!));
  }
  const fields = children.map((child) => [child.element.name, converterOf(child)] as const);
  return (struct: Fields) =>
    Object.fromEntries(fields.map(([name, convert], at) => [name, convert(struct[at]!)]));
}

function leafConverter(element: SchemaElement, wanted: Column['type'] | undefined): Convert {
  const timestamp = (digits: 6 | 9): ((time: bigint) => unknown) => {
    const unit = 10n ** BigInt(digits - 3);
    return wanted === 'date'
      ? (time) => dateOf(Number(millisecondOf(time, unit)))
      : (time) => timestampText(time, digits);
  };
  switch (kindOf(element)) {
    case 'DECIMAL':
      return decimalConverter(element, wanted === 'number');
    case 'DATE':
      return (days: number) => dateOf(days * DAY_MS);
    case 'TIMESTAMP_MILLIS':
      return (time: bigint) => dateOf(Number(time));
    case 'TIMESTAMP_MICROS':
      return timestamp(6);
    case 'TIMESTAMP_NANOS':
      return timestamp(9);
    case 'INT96': {
      const convert = timestamp(9);
      return (value: bigint) => {
        const [day, time] = [value >> 64n, BigInt.asUintN(64, value)];
        if (time >= DAY_NS) throw dateRangeError();
        return convert((day - JULIAN_DAY_OF_1970) * DAY_NS + time);
      };
    }
    case 'UINT_32':
      return (value: number) => value >>> 0;
    case 'UINT_64':
      return (value: bigint) => BigInt.asUintN(64, value);
    case 'FLOAT16':
      return hyparquetConvert().parseFloat16;
    case 'UUID':
      return (bytes: Uint8Array): unknown =>
        hyparquetConvert().DEFAULT_PARSERS.uuidFromBytes(bytes);
    default:
      // Bytes are a view of a page or a dictionary, which the job must not retain or modify.
      return /BYTE_ARRAY/.test(element.type ?? '') && !isText(element, wanted)
        ? (bytes: Uint8Array) => bytes.slice()
        : identity;
  }
}

export function scaleOf({ logical_type: logical, scale = 0 }: SchemaElement): number {
  return logical?.type === 'DECIMAL' ? logical.scale : scale;
}

function decimalConverter(element: SchemaElement, rounds: boolean): Convert {
  const scale = scaleOf(element);
  if (!(scale >= 0 && scale <= SCALE_MAX)) throw new Error('a decimal has an invalid scale');
  const divisor = rounds && scale <= EXACT_SCALE_MAX ? Number(`1e${scale}`) : null;
  return (unscaled: number | bigint | Uint8Array) => {
    // The quotient of two exact numbers is rounded once, as the text would be.
    const n = typeof unscaled === 'object' ? integerOf(unscaled) : Number(unscaled);
    return divisor !== null && Number.isSafeInteger(n) ? n / divisor : decimalText(unscaled, scale);
  };
}

/** Reads big-endian two's complement. The result is exact if it is a safe integer. */
function integerOf(bytes: Uint8Array): number {
  let n = (bytes[0] ?? 0) >= 0x80 ? -1 : 0;
  for (const byte of bytes) n = n * 256 + byte;
  return n;
}
