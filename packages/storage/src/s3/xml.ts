// Reads the XML documents in S3's responses.
import { XMLParser } from 'fast-xml-parser';
import * as v from 'valibot';

const ENTITIES: Readonly<Record<string, string>> = {
  amp: '&',
  lt: '<',
  gt: '>',
  quot: '"',
  apos: "'",
};

const parser = new XMLParser({
  parseTagValue: false,
  trimValues: false,
  // The parser would drop a reference such as `&#x1;`, which XML 1.0 forbids but a key may need.
  processEntities: false,
  tagValueProcessor: (_name, text) => decodeReferences(text),
  isArray: (name) => ['Contents', 'CommonPrefixes', 'Upload'].includes(name),
});

function decodeReferences(text: string): string {
  return text.replaceAll(/&(?:#(\d+|x[\da-fA-F]+)|(amp|lt|gt|quot|apos));/g, (_, code, name) =>
    code === undefined ? ENTITIES[String(name)]! : String.fromCodePoint(Number(`0${code}`)),
  );
}

/** Returns null unless `text` is a whole XML document with this root and content. */
export function parseXml<T>(
  text: string,
  root: string,
  schema: v.GenericSchema<unknown, T>,
): T | null {
  // The parser accepts a document that lacks its end, so it would return a part of a listing.
  if (!hasEnd(text, root)) return null;
  try {
    return v.parse(v.object({ [root]: schema }), parser.parse(text))[root]!;
  } catch {
    return null;
  }
}

/**
 * Returns true if `text` is the start of a document with this root, but lacks its end. The start
 * may be empty, or only the declaration and the spaces that S3 sends while it works.
 */
export function isCutOff(text: string, root: string): boolean {
  const start = text.replace(/^\s*(<\?[^>]*>?\s*)*/, '').slice(0, root.length + 1);
  return `<${root}`.startsWith(start) && !hasEnd(text, root);
}

function hasEnd(text: string, root: string): boolean {
  return text.includes(`</${root}>`);
}
