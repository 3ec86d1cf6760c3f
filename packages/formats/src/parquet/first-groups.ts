// Writes the footer of a Parquet file that has been cut after some of its row groups.
import type { RangeReader } from '@lisping/core';
import { hyparquet, hyparquetThrift, hyparquetWriter } from '../libraries.ts';
import { readFooterBytes } from './footer.ts';

/**
 * In Thrift's compact protocol, the header of a list of structs whose length follows as a varint.
 */
const LONG_LIST = 0xfc;
const STOP = 0;

/**
 * Returns the footer for the first `length` bytes of a valid file, which end with a row group. It
 * copies the encoded fields, so that the schema stays exactly as it was. Its total of rows is
 * stale.
 */
export function* footerOfFirstGroups(size: number, length: number): RangeReader<Uint8Array> {
  const bytes = yield* readFooterBytes(size);
  const groups = hyparquet().parquetMetadata(bytes, { geoparquet: false }).row_groups;
  const kept = groups.filter(
    ({ columns: [first] }) => (first?.meta_data?.data_page_offset ?? 0) < length,
  );

  const { deserializeTCompactProtocol: readStruct, readVarInt } = hyparquetThrift();
  const reader = { view: new DataView(bytes.buffer, bytes.byteOffset, bytes.length), offset: 0 };
  const readByte = (): number => reader.view.getUint8(reader.offset++);
  const readListLength = (): number => {
    const short = readByte() >> 4;
    return short === 15 ? readVarInt(reader) : short;
  };
  // FileMetaData starts with its version, schema, rows and row groups, each after a header of one
  // byte.
  readByte();
  readVarInt(reader);
  readByte();
  for (let left = readListLength(); left > 0; left--) readStruct(reader);
  readByte();
  readVarInt(reader);
  readByte();

  const footer = new (hyparquetWriter().ByteWriter)();
  footer.appendBytes(bytes.subarray(0, reader.offset));
  footer.appendUint8(LONG_LIST);
  footer.appendVarInt(kept.length);
  readListLength();
  for (const group of groups) {
    const start = reader.offset;
    readStruct(reader);
    if (kept.includes(group)) footer.appendBytes(bytes.subarray(start, reader.offset));
  }
  footer.appendUint8(STOP);
  footer.appendUint32(footer.offset);
  footer.appendBytes(Buffer.from('PAR1'));
  return new Uint8Array(footer.getBuffer());
}
