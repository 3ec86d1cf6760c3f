// Puts guards around the operators in the user's own files. JavaScript gives `price < 10` a result
// even if the price is null, and `billed !== paid` one for two Decimals. A guard computes the same
// result, and then lets host/guards judge the operands:
//
//   row.price < 10      __lisping_lt_3_18(row.price, 10)
//
// A job file gets its guards when it is bundled. A program that a test or a script imports gets
// them module by module, from `lisping/vite` or `lisping/register`.
import { relative, resolve } from 'node:path';
import { encode, type SourceMapSegment } from '@jridgewell/sourcemap-codec';
import { decodeSourceName, GUARD_HOOK, isLibraryFile } from '@lisping/runtime/host';
import { applyEdits, LINE_BREAK, type GeneratedCode } from '../code-edits.ts';
import { isVirtualModule } from '../input-names.ts';
import { REQUIRE_BANNER } from '../require-plugin.ts';
import { HOOK } from '../guard-kinds.ts';
import { createLocator } from './locator.ts';
import { planGuards } from './plan.ts';

/** Until a host installs its functions, as when a test calls a helper, the guards do nothing. */
const HOOK_DEFINITION = `${HOOK}=globalThis["${GUARD_HOOK}"]??={guards:{listener:null},modules:[],closures:new WeakMap}`;

/** A test's expected rows and messages must not count as names that its program defines. */
const TEST_FILE = /\.(test|spec)\.\w+$/;

export interface GuardedBundle extends GeneratedCode {
  /** The files whose types the guards depend on. The bundle may lack some of them. */
  readonly typeFiles?: readonly string[];
}

/**
 * `directory` is that of the job file, to which the sources in the map are relative.
 *
 * @throws `LISPING_E_JOB_COMPILE` for an invalid `lisping-allow` comment.
 */
export function guardBundle(generated: GeneratedCode, directory: string): GuardedBundle {
  const { code, map } = generated;
  if (map === undefined) return generated;
  const locator = createLocator(code, map, (source) => {
    const name = decodeSourceName(source);
    const path = resolve(directory, name);
    return isVirtualModule(source) || isLibraryFile(path, directory) ? undefined : { name, path };
  });
  const { edits = [], definitions = [], typeFiles = [] } = planGuards(code, locator, true) ?? {};
  if (edits.length === 0) return { ...generated, typeFiles };
  const edited = applyEdits(generated, edits);
  // The first line is esbuild's banner, which has no source positions.
  const declaration = `const ${[HOOK_DEFINITION, ...definitions].join()};`;
  return { ...edited, code: declaration + edited.code, typeFiles };
}

/**
 * Guards one ES module of the user, and moves no line. `generated.map` leads from its JavaScript to
 * the file `path`, unless their positions are the same. The result's map leads to `generated.code`.
 * Returns null for a package, and for a bundle, which has its guards.
 *
 * @throws `LISPING_E_JOB_COMPILE` for an invalid `lisping-allow` comment.
 */
export function guardModule({ code, map }: GeneratedCode, path: string): GeneratedCode | null {
  if (isLibraryFile(path, process.cwd()) || code.includes(REQUIRE_BANNER)) return null;
  const identity = createIdentityMap(code, path);
  const file = { name: relative(process.cwd(), path), path };
  const plan = planGuards(
    code,
    createLocator(code, map ?? identity, () => file),
  );
  if (plan === null) return null;
  const defined = TEST_FILE.test(path) ? { keys: [], strings: [], columns: [] } : plan.defined;
  const names = `[${plan.names.join()}]`;
  // The guards are evaluated from a string, so that a coverage report does not list them.
  const script = `globalThis=>{const ${[HOOK_DEFINITION, ...plan.definitions].join()};${HOOK}.modules.push(${JSON.stringify(defined)});return ${names}}`;
  // JSON leaves U+2028 and U+2029 unescaped, and each would start a new line.
  const literal = JSON.stringify(script).replaceAll(
    LINE_BREAK,
    (each) => `\\u${each.charCodeAt(0).toString(16)}`,
  );
  // In a cycle of imports, a function may be called before its module has run. So each guard starts
  // as a hoisted function that defines the real ones.
  const statements = [
    `function ${HOOK}(){${names}=globalThis.process.getBuiltinModule("vm").runInThisContext(${literal})(globalThis)}`,
    ...plan.names.map((name) => `function ${name}(a,b){${HOOK}();return ${name}(a,b)}`),
    `${HOOK}();`,
  ];
  const text = statements.map((each) => `/* v8 ignore next */${each}`).join('');
  const start = /^#!.*\r?\n/.exec(code)?.[0].length ?? 0;
  return applyEdits({ code, map: identity }, [{ start, end: start, text }, ...plan.edits]);
}

/** Returns a source map that leads from each word and each sign of `code` to itself. */
function createIdentityMap(code: string, path: string): string {
  const lines = code
    .split(LINE_BREAK)
    .map((text, line) =>
      Array.from(text.matchAll(/[\w$]+|\S/g), ({ index }): SourceMapSegment => [
        index,
        0,
        line,
        index,
      ]),
    );
  return JSON.stringify({ version: 3, sources: [path], names: [], mappings: encode(lines) });
}
