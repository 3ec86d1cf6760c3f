// Recognizes the URL form of a delegation token: base64url of four fields (identifier, password,
// kind and service), each preceded by its length as Hadoop's variable-length integer.

const FIELD_COUNT = 4;
/** The first bytes of a length that continues in one byte, and in two. */
const ONE_BYTE_FOLLOWS = 0x8f;
const TWO_BYTES_FOLLOW = 0x8e;

/** Whether `text` has the structure of a token. Only the NameNode knows whether it is valid. */
export function isWellFormedToken(text: string): boolean {
  if (!/^[\w-]+=*$/.test(text)) return false;
  const bytes = Buffer.from(text, 'base64url');
  let offset = 0;
  const next = (): number => bytes[offset++] ?? Infinity;
  for (let field = 0; field < FIELD_COUNT; field++) {
    let length = next();
    if (length === ONE_BYTE_FOLLOWS) length = next();
    else if (length === TWO_BYTES_FOLLOW) length = 256 * next() + next();
    else if (length > 127) return false;
    offset += length;
  }
  return offset === bytes.length;
}
