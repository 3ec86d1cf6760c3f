// Hadoop's binary form of a delegation token: four fields (identifier, password, kind and service),
// each preceded by its length as a variable-length integer. Its URL form is base64url of that.
import { LispingError } from '@lisping/core';

/** The first bytes of a length that continues in one byte, and in two. */
const ONE_BYTE_FOLLOWS = 0x8f;
const TWO_BYTES_FOLLOW = 0x8e;
/** Starts a file of Hadoop's `Credentials` in the default format, which is not protobuf. */
const CREDENTIALS_MAGIC = 'HDTS\0';

class FieldReader {
  /** Infinity once the bytes have turned out to be malformed. */
  offset = 0;
  readonly #bytes: Buffer;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  length(): number {
    const next = (): number => this.#bytes[this.offset++] ?? Infinity;
    const first = next();
    if (first === ONE_BYTE_FOLLOWS) return next();
    if (first === TWO_BYTES_FOLLOW) return 256 * next() + next();
    return first > 127 ? Infinity : first;
  }

  field(): string {
    const length = this.length();
    this.offset += length;
    return this.offset > this.#bytes.length
      ? ''
      : this.#bytes.toString('latin1', this.offset - length, this.offset);
  }

  token(): { readonly kind: string; readonly service: string; readonly text: string } {
    const start = this.offset;
    const [, , kind, service] = [this.field(), this.field(), this.field(), this.field()];
    return { kind, service, text: this.#bytes.subarray(start, this.offset).toString('base64url') };
  }
}

/** Whether `text` has the structure of a token. Only the NameNode knows whether it is valid. */
export function isWellFormedToken(text: string): boolean {
  const bytes = Buffer.from(text, 'base64url');
  const reader = new FieldReader(bytes);
  reader.token();
  return /^[\w-]+=*$/.test(text) && reader.offset === bytes.length;
}

/**
 * Returns the HDFS token among the credentials of a YARN container, or undefined if there is none.
 * Of several, it prefers the one whose service contains `authority`.
 *
 * @param file - The content of the file that HADOOP_TOKEN_FILE_LOCATION names.
 * @throws LISPING_E_KERBEROS if the file has another format.
 */
export function readContainerToken(file: Buffer, authority: string): string | undefined {
  const tokens = readCredentials(file).tokens.filter(
    ({ kind }) => kind === 'HDFS_DELEGATION_TOKEN',
  );
  return (tokens.find(({ service }) => service.includes(authority)) ?? tokens[0])?.text;
}

/** Returns an ASCII secret of the application's submission. See `readContainerToken`. */
export function readContainerSecret(file: Buffer, name: string): string | undefined {
  const { reader } = readCredentials(file);
  const secrets = Array.from({ length: reader.length() }, () => [reader.field(), reader.field()]);
  return secrets.find(([key]) => key === name)?.[1];
}

/** Reads the tokens. The secrets follow. */
function readCredentials(file: Buffer) {
  const reader = new FieldReader(file.subarray(CREDENTIALS_MAGIC.length));
  const count = reader.length();
  if (
    file.toString('latin1', 0, CREDENTIALS_MAGIC.length) !== CREDENTIALS_MAGIC ||
    count === Infinity
  ) {
    throw new LispingError(
      'LISPING_E_KERBEROS',
      "Cannot read the task's credentials: unknown format",
      {
        hint: "Lisping reads Hadoop's default format of token files, and not the protobuf format.",
      },
    );
  }
  const tokens = Array.from({ length: count }, () => {
    reader.field(); // its alias
    return reader.token();
  });
  return { tokens, reader };
}
