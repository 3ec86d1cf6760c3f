// Computes the size of an encoded message without encoding it, for the simulator's hot path.
import { encodeUtf8, type Message } from '@lisping/core';

/** Returns the length in bytes of `encodeMessage(message)` in UTF-8. */
export function encodedSize(message: Message): number {
  return sizeOf(message, false);
}

/** Only the keys of a dictionary are scanned, because all other keys are ASCII. That halves the time. */
function sizeOf(value: unknown, isDictionary: boolean): number {
  if (typeof value === 'number') return numberSize(value);
  if (typeof value === 'string') return stringSize(value);
  if (typeof value !== 'object' || value === null) return value === false ? 5 : 4;
  // The opening bracket. Each item is followed by a comma or by the closing bracket.
  let size = 1;
  if (Array.isArray(value)) {
    for (const item of value) size += sizeOf(item, false) + 1;
  } else {
    const fields = value as Record<string, unknown>; // Any object can be indexed.
    for (const key in fields) {
      size += (isDictionary ? stringSize(key) : key.length + 2) + 1;
      size += sizeOf(fields[key], key === 'counters' || key === 'parameters') + 1;
    }
  }
  return Math.max(2, size);
}

function numberSize(value: number): number {
  if (!Number.isSafeInteger(value)) return JSON.stringify(value).length;
  let size = value < 0 ? 2 : 1;
  for (let limit = 10; limit <= Math.abs(value); limit *= 10) size++;
  return size;
}

function stringSize(text: string): number {
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    const isPlain = code >= 0x20 && code < 0x80 && code !== 0x22 && code !== 0x5c;
    if (!isPlain) return encodeUtf8(JSON.stringify(text)).length;
  }
  return text.length + 2;
}
