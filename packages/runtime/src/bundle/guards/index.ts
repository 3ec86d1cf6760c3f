// Puts guards around the operators in the user's own files. JavaScript gives `price < 10` a result
// even if the price is null, and `billed !== paid` one for two Decimals. A guard computes the same
// result, and then lets host/guards judge the operands:
//
//   row.price < 10      __lisping_lt_3_18(row.price, 10)
import { SourceMap, type SourceMapPayload, type SourceMapping } from 'node:module';
import { resolve } from 'node:path';
import { decodeSourceName, GUARD_HOOK, GUARD_PREFIX, isLibraryFile } from '@lisping/runtime/host';
import {
  applyEdits,
  LINE_BREAK,
  parseModule,
  type Edit,
  type GeneratedCode,
} from '../code-edits.ts';
import { isVirtualModule } from '../input-names.ts';
import { HOOK, nameGuard, writeGuard } from './kinds.ts';
import { findOperators } from './operators.ts';
import { findReads } from './reads.ts';
import { Tree } from './tree.ts';

/** `directory` is that of the job file, to which the sources in the map are relative. */
export async function addGuards(
  generated: GeneratedCode,
  directory: string,
): Promise<GeneratedCode> {
  const { code, map } = generated;
  const program = await parseModule(code);
  if (program === undefined || map === undefined) return generated;
  const tree = new Tree(code, program);
  const locate = createLocator(code, map, directory);
  const own = tree.nodes.filter(({ start }) => locate(start) !== undefined);
  // Of two expressions that start at one offset, the outer comes first.
  const guarded = [...findOperators(tree, own), ...findReads(tree, own)].sort(
    (a, b) => a.node.start - b.node.start || b.node.end - a.node.end,
  );
  if (guarded.length === 0) return generated;

  const names = new Set<string>();
  const edits: Edit[] = [];
  // Without a host, as when a debugger imports the bundle, the guards do nothing.
  const definitions = [`${HOOK}=globalThis["${GUARD_HOOK}"]??{guards:{listener:null}}`];
  for (const { node, kind, site, edits: inner } of guarded) {
    const { file = '', line = 0, column = 0 } = locate(node.start) ?? {};
    const property = 'name' in site ? site.name : undefined;
    let position = `${line}_${column}`;
    while (names.has(nameGuard(kind, position, property))) position += '_';
    const name = nameGuard(kind, position, property);
    const siteName = `${GUARD_PREFIX}site${names.size}`;
    names.add(name);
    definitions.push(
      `${siteName}=${JSON.stringify({ place: `${file}:${line}`, ...site })}`,
      writeGuard(kind, name, siteName, property),
    );
    const opening = { start: node.start, end: node.start, text: ` ${name}(`, takesMapping: true };
    edits.push(opening, ...inner, { start: node.end, end: node.end, text: ')' });
  }
  const edited = applyEdits(generated, edits);
  // The first line is esbuild's banner, which has no source positions.
  return { ...edited, code: `const ${definitions.join()};${edited.code}` };
}

interface Place {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

/**
 * Returns a function that finds an offset of the bundle in the user's own files, if it is there.
 */
function createLocator(
  code: string,
  json: string,
  directory: string,
): (offset: number) => Place | undefined {
  const payload = JSON.parse(json) as SourceMapPayload; // esbuild wrote it
  const map = new SourceMap(payload);
  const own = new Set(
    payload.sources
      .map(String)
      .filter(
        (source) =>
          !isVirtualModule(source) &&
          !isLibraryFile(resolve(directory, decodeSourceName(source)), directory),
      ),
  );
  const lineStarts = [
    0,
    ...Array.from(code.matchAll(LINE_BREAK), (match) => match.index + match[0].length),
  ];
  return (offset) => {
    let line = 0;
    for (let step = 2 ** 24; step >= 1; step /= 2)
      if ((lineStarts[line + step] ?? Infinity) <= offset) line += step;
    const entry: Partial<SourceMapping> = map.findEntry(line, offset - lineStarts[line]!);
    const { originalSource = '', originalLine = 0, originalColumn = 0, generatedLine } = entry;
    if (!own.has(originalSource) || generatedLine !== line) return undefined;
    return {
      file: decodeSourceName(originalSource),
      line: originalLine + 1,
      column: originalColumn + 1,
    };
  };
}
