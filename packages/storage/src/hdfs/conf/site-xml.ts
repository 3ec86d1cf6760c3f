// Reads Hadoop's configuration files, such as core-site.xml, and the files that they include.
import { readFileSync, realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { errorMessage, LispingError } from '@lisping/core';
import type * as FastXml from 'fast-xml-parser';

/** One `<property>` of a configuration file. */
export interface Property {
  readonly name: string;
  /** With any white space around it. */
  readonly value: string;
  /** Later files cannot override a final property. */
  readonly isFinal: boolean;
}

/** An element or a text in fast-xml-parser's ordered form. An element's key is its tag name. */
type XmlNode = {
  readonly [
    tag in 'configuration' | 'property' | 'include' | 'fallback' | Field
  ]?: readonly XmlNode[];
} & {
  readonly '#text'?: string;
  /** The attributes. */
  readonly ':@'?: { readonly [name in Field | 'href']?: string };
};

type Field = 'name' | 'value' | 'final';

/**
 * Returns the properties in document order, skipping those without a name or a value, or null if
 * the file cannot be read. Accepts both `<property><name>…</name>…</property>` and
 * `<property name="…" value="…"/>`. `includers` are the files that led here, outermost first.
 *
 * @throws LISPING_E_CONFIG if the XML cannot be parsed, or an `xi:include` cannot be resolved.
 */
export function readSiteXml(file: string, includers: readonly string[] = []): Property[] | null {
  let xml: string;
  try {
    xml = readFileSync(file, 'utf8');
  } catch {
    return null;
  }
  const chain = [...includers, file];
  if (includers.some((each) => realpathSync(each) === realpathSync(file))) {
    throw new LispingError('LISPING_E_CONFIG', `Circular xi:include: ${chain.join(' includes ')}`, {
      hint: 'Remove one of these includes.',
    });
  }
  return propertiesOf(parse(xml, file), chain);
}

function parse(xml: string, file: string): XmlNode[] {
  // Loaded on first use, because most commands never read a Hadoop configuration.
  const { XMLParser } = createRequire(import.meta.url)('fast-xml-parser') as typeof FastXml;
  const parser = new XMLParser({
    preserveOrder: true,
    removeNSPrefix: true,
    ignoreAttributes: false,
    attributeNamePrefix: '',
    parseTagValue: false,
    trimValues: false, // it would also trim the text next to a CDATA section
    htmlEntities: true, // enables numeric character references
  });
  try {
    return parser.parse(xml) as XmlNode[]; // the options above determine this shape
  } catch (cause) {
    const reason = errorMessage(cause);
    throw new LispingError('LISPING_E_CONFIG', `Cannot parse ${file}: ${reason}`, {
      hint: 'Fix the XML, or point HADOOP_CONF_DIR at another directory.',
      cause,
    });
  }
}

function propertiesOf(nodes: readonly XmlNode[], chain: readonly string[]): Property[] {
  return nodes.flatMap((node) => {
    if (node.configuration !== undefined) return propertiesOf(node.configuration, chain);
    if (node.include !== undefined) return included(node, chain);
    const name = fieldOf(node, 'name')?.trim();
    const value = fieldOf(node, 'value');
    if (node.property === undefined || name === undefined || value === undefined) return [];
    return [{ name, value, isFinal: fieldOf(node, 'final')?.trim() === 'true' }];
  });
}

function fieldOf(node: XmlNode, field: Field): string | undefined {
  const texts = node.property?.findLast((child) => field in child)?.[field];
  return texts?.map((each) => each['#text'] ?? '').join('') ?? node[':@']?.[field];
}

/** Like Hadoop, looks in the configuration directory first, then beside the including file. */
function included(node: XmlNode, chain: readonly string[]): Property[] {
  const { href = '' } = node[':@'] ?? {};
  const [outermost = '', includer = outermost] = [chain[0], chain.at(-1)];
  const path = /^file:\/(?!\/[^/])/.test(href) ? fileURLToPath(href) : href;
  for (const base of [outermost, includer]) {
    const properties = readSiteXml(resolve(dirname(base), path), chain);
    if (properties !== null) return properties;
  }
  const fallback = node.include?.find((child) => 'fallback' in child)?.fallback;
  if (fallback !== undefined) return propertiesOf(fallback, chain);
  throw new LispingError('LISPING_E_CONFIG', `Cannot read "${href}", which ${includer} includes`, {
    hint: 'Check that it is a local file that you may read, or give the xi:include an xi:fallback.',
  });
}
