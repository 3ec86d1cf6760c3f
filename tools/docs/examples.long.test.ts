// Compiles the `@example` of every public name.
import ts from 'typescript';
import { expect, test } from 'vitest';
import { createProgram, errorsIn, pathOf } from './type-check.ts';

const ENTRY_POINTS = ['lisping', 'lisping/sim', 'lisping/testing'];

/** The names that examples use without defining them. */
const CONTEXT = `
import type { Context, Dataset, Decimal, Output, Pipeline, Sorted } from 'lisping';
import type { Machine } from 'lisping/sim';
import 'lisping/vitest';
declare global {
  const sales: Dataset<{ id: number; shop: string; product: number; amount: number }>;
  const orders: Dataset<{ customer: number; day: string; total: Decimal; page: string }>;
  const events: Dataset<{ at: string }>;
  const words: Dataset<string>;
  const counts: Sorted<{ word: string; count: number }>;
  const rejected: Dataset<string>;
  const report: Output<{ totals: { total: number }[] }>;
  const wordCount: Pipeline;
  const context: Context;
  const readFileSync: typeof import('node:fs').readFileSync;
  const expect: typeof import('vitest').expect;
  const fc: typeof import('fast-check');
  const Echo: new () => Machine<string>;
  const Ping: new (to: string) => Machine<string> & { gotReply: boolean };
}`;

interface PublicName {
  readonly name: string;
  readonly entryPoint: string;
  /** Those of the name itself, and of its members. */
  readonly examples: readonly string[];
}

function listPublicNames(): PublicName[] {
  const sources = ENTRY_POINTS.map(
    (name, at) => [`entry-${at}`, `export * from '${name}';`] as const,
  );
  const program = createProgram(new Map(sources));
  const checker = program.getTypeChecker();
  return ENTRY_POINTS.flatMap((entryPoint, at) => {
    const file = program.getSourceFile(pathOf(`entry-${at}`));
    const module = file && checker.getSymbolAtLocation(file);
    return (module ? checker.getExportsOfModule(module) : []).map((symbol) => {
      const target =
        symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
      return {
        name: symbol.name,
        entryPoint,
        examples: (target.declarations ?? []).flatMap(examplesIn),
      };
    });
  });
}

function examplesIn(node: ts.Node): string[] {
  const examples = ts
    .getJSDocTags(node)
    .filter(({ tagName }) => tagName.text === 'example')
    .map(({ comment }) => ts.getTextOfJSDocComment(comment) ?? '');
  node.forEachChild((child) => {
    examples.push(...examplesIn(child));
  });
  return examples;
}

/** Returns an example with an import of each public name that it does not define itself. */
function withImports(example: string, names: readonly PublicName[]): string {
  const imports = new Map(
    names.map(({ name, entryPoint }) => [name, `import { ${name} } from '${entryPoint}';`]),
  );
  for (const [, name = ''] of example.matchAll(/^const (?:\{ )?(\w+)/gm)) imports.delete(name);
  return [...imports.values(), example].join('\n');
}

test('the examples of the public names compile', () => {
  const names = listPublicNames();
  const examples = [...new Set(names.flatMap((each) => each.examples))];
  expect(examples.length).toBeGreaterThan(50);
  const program = createProgram(
    new Map([
      ['context', CONTEXT],
      ...examples.map((text, at) => [`example-${at}`, withImports(text, names)] as const),
    ]),
  );
  expect(errorsIn(program, 'context')).toEqual([]);
  const results = examples.map((example, at) => ({
    example,
    errors: errorsIn(program, `example-${at}`),
  }));
  expect(results.filter(({ errors }) => errors.length > 0)).toEqual([]);
});
