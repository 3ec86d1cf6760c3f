// Corrects three faults of csv-parse 7.0.3, by replacing internal methods of a parser. Its version
// is pinned, and `dirty-records.test.ts` has a case for each fault.
import { Parser, type Options } from 'csv-parse';

/** The parts of a parser's internal state machine that are used here. */
interface ParserApi {
  readonly options: Record<'comment' | 'escape' | 'quote', Buffer | null>;
  readonly state: Record<'quoting' | 'wasQuoting', boolean> & { readonly record: unknown[] };
  __isEscape(bytes: Buffer, at: number, byte: number): boolean;
  __isQuote(bytes: Buffer, at: number): boolean;
  __compareBytes(token: Buffer, bytes: Buffer, at: number, byte: number): number;
  __isCharTrimable(bytes: Buffer, at: number): number;
}

export function createParser(options: Options): Parser {
  const parser = new Parser(options);
  const api = apiOf(parser);
  if (options.escape !== options.quote) keepLoneEscapes(api);
  if (typeof options.comment === 'string') refuseCommentAfterQuote(api);
  if (options.rtrim === true) trimWideSpacesAfterQuote(api);
  return parser;
}

/** Returns how many fields the parser has read of a record that has not ended yet. */
export function countPendingFields(parser: Parser): number {
  return apiOf(parser).state.record.length;
}

function apiOf(parser: Parser): ParserApi {
  return Reflect.get(parser, 'api') as ParserApi; // the types of csv-parse leave it out
}

/** csv-parse drops an escape before any character, and so reads `"C:\temp"` as `C:temp`. */
function keepLoneEscapes(api: ParserApi): void {
  const isEscape = api.__isEscape.bind(api);
  api.__isEscape = (bytes, at, byte) => {
    if (!isEscape(bytes, at, byte)) return false;
    const next = at + (api.options.escape?.length ?? 0);
    return api.__isQuote(bytes, next) || isEscape(bytes, next, bytes[next] ?? 0);
  };
}

/** csv-parse lets the comment prefix end a quoted field, and so reads `"a"#1` as `a#1`. */
function refuseCommentAfterQuote(api: ParserApi): void {
  const compareBytes = api.__compareBytes.bind(api);
  api.__compareBytes = (token, bytes, at, byte) => {
    const isAfterQuote = api.state.quoting || api.state.wasQuoting;
    return token === api.options.comment && isAfterQuote ? 0 : compareBytes(token, bytes, at, byte);
  };
}

/** After a closing quote, csv-parse skips only the first byte of a space such as U+00A0. */
function trimWideSpacesAfterQuote(api: ParserApi): void {
  const spaceLength = api.__isCharTrimable.bind(api);
  api.__isCharTrimable = (bytes, at) => {
    const isContinuation = ((bytes[at] ?? 0) & 0xc0) === 0x80;
    return isContinuation && api.state.wasQuoting ? 1 : spaceLength(bytes, at);
  };
}
