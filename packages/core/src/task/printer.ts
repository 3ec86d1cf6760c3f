// Formats the job's output as `key TAB value` lines. By default, strings and bytes are written as
// they are and other values as JSON. Only characters that would break a line's structure are
// escaped: LF, CR, and a TAB in a key that is followed by a value. Between the passes of a
// pipeline, backslashes are escaped too, so that the next pass can restore the text.
import type { ByteWriter } from '../bytes/byte-writer.ts';
import { writeEscapedUtf8, type Encoder } from '../bytes/utf8-encode.ts';
import type { Codec, Role } from '../codec/codec.ts';
import { ESCAPES } from '../codec/escape.ts';
import { json, writeJson } from '../codec/json.ts';
import { wireOf } from '../codec/wire.ts';
import { missingKeyError } from '../errors/invalid-value.ts';
import type { FailureTracker } from './failure-tracker.ts';
import type { TaskConfig } from './config.ts';

const TAB = 0x09;
const LF = 0x0a;
const BACKSLASH = 0x5c;

const BREAKS_LINE: Uint8Array = new Uint8Array(256);
BREAKS_LINE[0x0a] = 0x6e;
BREAKS_LINE[0x0d] = 0x72;
const BREAKS_KEY: Uint8Array = BREAKS_LINE.slice();
BREAKS_KEY[0x09] = 0x74;
const REVERSIBLE_LINE: Uint8Array = BREAKS_LINE.slice();
REVERSIBLE_LINE[BACKSLASH] = BACKSLASH;

/** Appends the output line for a pair. Fails the task if the pair cannot be encoded. */
export type Printer = (out: ByteWriter, key: unknown, value: unknown) => void;

/** Creates a printer that uses the job's `output` codec, or the default format. */
export function createPrinter(
  { job, encode, onResult }: TaskConfig,
  failures: FailureTracker,
): Printer {
  const putDefault = job.escapesBackslash ? putReversible : putReadable;
  const put = job.output === null ? putDefault(encode) : putWith(job.output, encode);
  return (out, key, value) => {
    let role: Role = 'key';
    try {
      if (key === undefined) throw missingKeyError();
      put(out, key, value === undefined ? BREAKS_LINE : BREAKS_KEY, role);
      if (value !== undefined) {
        role = 'value';
        out.writeByte(TAB);
        put(out, value, BREAKS_LINE, role);
      }
    } catch (cause) {
      throw failures.encodingFailed(role, cause);
    }
    out.writeByte(LF);
    onResult?.(key, value);
  };
}

type Put = (out: ByteWriter, item: unknown, escapes: Uint8Array, role: Role) => void;

function putReadable(encode: Encoder | undefined): Put {
  return (out, item, escapes) => {
    if (typeof item === 'string') writeEscapedUtf8(out, item, escapes, encode);
    else if (item instanceof Uint8Array) writeRaw(out, item, escapes);
    else writeJson(out, item, encode);
  };
}

function putReversible(encode: Encoder | undefined): Put {
  const put = putReadable(encode);
  return (out, item, escapes, role) => {
    const isText = typeof item !== 'object' || item instanceof Uint8Array;
    const reversible = escapes === BREAKS_KEY ? ESCAPES : REVERSIBLE_LINE;
    put(out, isText ? item : json().encode(item), reversible, role);
  };
}

function putWith(codec: Codec<unknown>, encode: Encoder | undefined): Put {
  const wire = wireOf(codec);
  // Output is not grouped, so a JSON key keeps the order of its properties.
  if (wire.name === 'json') return (out, item) => writeJson(out, item, encode);
  return (out, item, _escapes, role) => wire.write(out, item, role, encode);
}

function writeRaw(out: ByteWriter, bytes: Uint8Array, escapes: Uint8Array): void {
  for (let at = 0; at < bytes.length; at++) {
    const byte = bytes[at]!;
    const letter = escapes[byte]!;
    if (letter !== 0) out.writeByte(BACKSLASH);
    out.writeByte(letter === 0 ? byte : letter);
  }
}
