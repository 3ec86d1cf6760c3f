// Interprets the storage descriptor of a table or a partition: its format, its directory, and the
// layout of its text.
import type { TextLayout } from '@lisping/core';
import { DEFAULT_TEXT_LAYOUT } from '@lisping/core/formats/tables';
import type { Properties, StorageDescriptor } from '@lisping/storage/io';

export type StoredFormat = 'text' | 'SequenceFile' | 'Avro' | 'ORC' | 'Parquet';

/** Throws `LISPING_E_TABLE_FORMAT`. `feature` is a noun phrase, such as `the format RCFile`. */
export type Refuse = (feature: string, hint?: string) => never;

const HIVE = 'org.apache.hadoop.hive';
const LAZY_SIMPLE_SERDE = `${HIVE}.serde2.lazy.LazySimpleSerDe`;
/** Each has a format, the class of its serde, and that of its input format. */
const FORMATS: readonly (readonly [StoredFormat, string, string])[] = [
  ['text', LAZY_SIMPLE_SERDE, 'org.apache.hadoop.mapred.TextInputFormat'],
  ['SequenceFile', LAZY_SIMPLE_SERDE, 'org.apache.hadoop.mapred.SequenceFileInputFormat'],
  ['Avro', `${HIVE}.serde2.avro.AvroSerDe`, `${HIVE}.ql.io.avro.AvroContainerInputFormat`],
  ['ORC', `${HIVE}.ql.io.orc.OrcSerde`, `${HIVE}.ql.io.orc.OrcInputFormat`],
  [
    'Parquet',
    `${HIVE}.ql.io.parquet.serde.ParquetHiveSerDe`,
    `${HIVE}.ql.io.parquet.MapredParquetInputFormat`,
  ],
  // Hive before 0.13, and Impala of that time.
  ['Parquet', 'parquet.hive.serde.ParquetHiveSerDe', 'parquet.hive.DeprecatedParquetInputFormat'],
];

const IS_OFF = /^(false)?$/i;
const TEXT_DEFAULTS = {
  'skip.header.line.count': /^\d+$/,
  'skip.footer.line.count': /^0$/,
  'line.delim': /^(\n|10)$/,
  'textinputformat.record.delimiter': /^\n$/,
  'serialization.encoding': /^utf-?8$/i,
  'serialization.last.column.takes.rest': IS_OFF,
  'timestamp.formats': /^$/,
  'hive.lazysimple.extended_boolean_literal': IS_OFF,
  'hive.serialization.decode.binary.as.base64': /^true$/i,
};
/**
 * The properties that change how Hive reads a format, each with the values at which Lisping reads
 * it alike.
 */
const SUPPORTED_VALUES: Readonly<Record<StoredFormat, Readonly<Record<string, RegExp>>>> = {
  text: TEXT_DEFAULTS,
  SequenceFile: { ...TEXT_DEFAULTS, 'skip.header.line.count': /^0$/ },
  Avro: {},
  ORC: { 'orc.force.positional.evolution': IS_OFF },
  Parquet: { 'parquet.column.index.access': IS_OFF },
};

/**
 * Returns the format of a table's or a partition's files, and refuses one that Lisping would not
 * read as Hive does. `properties` are those that the serde gets: its own, and the table's.
 */
export function identifyFormat(
  { serde, inputFormat }: StorageDescriptor,
  properties: Properties,
  refuse: Refuse,
): StoredFormat {
  const [format] = FORMATS.find((each) => each[1] === serde && each[2] === inputFormat) ?? [];
  if (format === undefined) return refuseFormat(serde, inputFormat, refuse);
  for (const [key, supported] of Object.entries(SUPPORTED_VALUES[format])) {
    const value = properties[key];
    if (value !== undefined && !supported.test(value)) refuse(describeProperty(key, value));
  }
  return format;
}

function refuseFormat(serde: string, inputFormat: string, refuse: Refuse): never {
  if (inputFormat.endsWith('.RCFileInputFormat')) return refuse('the format RCFile');
  const isKnownSerde = FORMATS.some(([, known]) => known === serde);
  return refuse(isKnownSerde ? `the input format ${inputFormat}` : `the serde ${serde}`);
}

function describeProperty(key: string, value: string): string {
  return `the property ${key}=${JSON.stringify(value)}`;
}

/** Reads the properties that `ROW FORMAT DELIMITED` sets, as Hive's LazySerDeParameters does. */
export function parseTextLayout(properties: Properties, refuse: Refuse): TextLayout {
  /**
   * Returns the character that the first of these properties gives. It may be spelled as its
   * number, such as `9`.
   */
  const findCharacter = (...keys: string[]): string | undefined => {
    const key = keys.find((each) => Object.hasOwn(properties, each)) ?? '';
    const text = properties[key];
    if (text === undefined || text === '') return undefined;
    const isByte = /^[+-]?\d+$/.test(text) && Number(text) >= -128 && Number(text) <= 127;
    const code = isByte ? Number(text) : text.charCodeAt(0);
    // Hive takes one byte, which beyond ASCII is no character of UTF-8.
    if (code < 0 || code > 127) refuse(describeProperty(key, text));
    return String.fromCharCode(code);
  };
  const [field, item, key] = DEFAULT_TEXT_LAYOUT.delimiters;
  const isEscaped = Object.hasOwn(properties, 'escape.delim');
  return {
    delimiters: [
      findCharacter('field.delim', 'serialization.format') ?? field,
      findCharacter('collection.delim', 'colelction.delim') ?? item, // Hive 2 misspells it
      findCharacter('mapkey.delim') ?? key,
    ],
    escape: isEscaped ? (findCharacter('escape.delim') ?? '\\') : null,
    nullText: properties['serialization.null.format'] ?? DEFAULT_TEXT_LAYOUT.nullText,
    headerLines: Number(properties['skip.header.line.count'] ?? 0),
  };
}
