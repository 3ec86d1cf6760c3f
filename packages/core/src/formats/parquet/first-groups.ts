// Writes the footer of a Parquet file that has been cut after some of its row groups.
import type { RangeReader } from '@lisping/core';
import { hyparquet, hyparquetWriter } from '../libraries.ts';
import { readFooterBytes } from './footer.ts';
import { ThriftScanner } from './thrift.ts';

/**
 * In Thrift's compact protocol, the header of a list of structs whose length follows as a varint.
 */
const LONG_LIST = 0xfc;
const STOP = 0;
/** FileMetaData starts with its version, its schema and its number of rows. */
const FIELDS_BEFORE_GROUPS = 3;

/**
 * Returns the footer for the first `length` bytes of a valid file, which end with a row group. It
 * copies the encoded fields, so that the schema stays exactly as it was. Its total of rows is
 * stale.
 */
export function* footerOfFirstGroups(size: number, length: number): RangeReader<Uint8Array> {
  const bytes = yield* readFooterBytes(size);
  const groups = hyparquet().parquetMetadata(bytes, { geoparquet: false }).row_groups;
  const isKept = groups.map(
    ({ columns: [first] }) => (first?.meta_data?.data_page_offset ?? 0) < length,
  );

  const scanner = new ThriftScanner(bytes);
  for (let field = 0; field < FIELDS_BEFORE_GROUPS; field++) scanner.skipValue(scanner.fieldType());
  scanner.fieldType();

  const footer = new (hyparquetWriter().ByteWriter)();
  footer.appendBytes(bytes.subarray(0, scanner.at));
  footer.appendUint8(LONG_LIST);
  footer.appendVarInt(isKept.filter(Boolean).length);
  scanner.beginList();
  for (const keeps of isKept) {
    const start = scanner.at;
    scanner.skipStruct();
    if (keeps) footer.appendBytes(bytes.subarray(start, scanner.at));
  }
  footer.appendUint8(STOP);
  footer.appendUint32(footer.offset);
  footer.appendBytes(Buffer.from('PAR1'));
  return new Uint8Array(footer.getBuffer());
}
