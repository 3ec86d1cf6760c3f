// Builds Avro files from a schema and the bytes of one block.
export const MARKER: Buffer = Buffer.alloc(16, 7);

export function varint(value: number): Buffer {
  const bytes: number[] = [];
  let rest = 2 * value;
  for (; rest > 127; rest = Math.floor(rest / 128)) bytes.push(128 + (rest % 128));
  return Buffer.from([...bytes, rest]);
}

export function sized(content: string | Uint8Array): Buffer {
  return Buffer.concat([varint(Buffer.byteLength(content)), Buffer.from(content)]);
}

/** `schema` is JSON text, or its value. */
export function avroHeader(schema: string | object, codec = 'null'): Buffer {
  const json = typeof schema === 'string' ? schema : JSON.stringify(schema);
  const metadata = ['avro.schema', json, 'avro.codec', codec].map(sized);
  return Buffer.concat([Buffer.from('Obj\x01'), varint(2), ...metadata, varint(0), MARKER]);
}

export function avroFile(
  schema: string | object,
  block: ArrayLike<number>,
  { count = 1, codec = 'null' }: { count?: number; codec?: string } = {},
): Buffer {
  const bytes = sized(Uint8Array.from(block));
  return Buffer.concat([avroHeader(schema, codec), varint(count), bytes, MARKER]);
}

export function record(name: string, fields: Readonly<Record<string, unknown>>): object {
  const entries = Object.entries(fields);
  return { type: 'record', name, fields: entries.map(([field, type]) => ({ name: field, type })) };
}
