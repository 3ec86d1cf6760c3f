// Loads the scripts of Lisping's bundle, each once per thread. The build puts this module next to
// the scripts, and generates the entry modules that call it. The code cache stores V8's compiled
// code for the scripts, to speed up startup.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { runInThisContext } from 'node:vm';
import { openCodeCache } from '@lisping/runtime/bundle/code-cache';

/**
 * What a script evaluates to: a function that fills `module.exports`, like Node's CommonJS wrapper.
 */
type Evaluate = (
  module: { exports: unknown },
  require: NodeJS.Require,
  loadScript: typeof load,
  importModule: typeof importAny,
  importMeta: ImportMeta,
) => void;

const require = createRequire(import.meta.url);
const modules = new Map<string, unknown>();
let compile: ReturnType<typeof openCodeCache> | undefined;

/**
 * False in a test runner such as Jest, which gives each test file its own `Object`, `Array` and
 * `Date`.
 */
const IS_MAIN_REALM = runInThisContext('Object') === Object;

/**
 * Returns the exports of the script at a relative URL. Scripts do not import each other in cycles.
 */
export function load(name: string): unknown {
  if (!modules.has(name)) {
    const module = { exports: {} };
    evaluateScript(name)(module, require, load, importAny, import.meta);
    modules.set(name, module.exports);
  }
  return modules.get(name);
}

/**
 * Evaluates a script in the realm of the code that imports Lisping, so that a user's `Date` is a
 * `Date` to Lisping too. Node can run cached code only in the main realm.
 */
function evaluateScript(name: string): Evaluate {
  const url = new URL(name, import.meta.url);
  if (!IS_MAIN_REALM) {
    const source = `${readFileSync(url, 'utf8')}\n//# sourceURL=${url.href}`;
    // oxlint-disable-next-line no-eval -- only `eval` reaches this realm, and the source is Lisping's own
    return globalThis.eval(source) as Evaluate;
  }
  compile ??= openCodeCache(cacheKey(name));
  return compile(fileURLToPath(url)).runInThisContext() as Evaluate;
}

/**
 * Names a thread's cache entry after the first script that the thread loads. Each kind of thread
 * runs different code, and so does each command of the executable. The arguments of an application
 * that imports Lisping do not matter.
 */
function cacheKey(firstScript: string): string[] {
  const build = readFileSync(new URL('build-id', import.meta.url), 'utf8');
  const command = firstScript === './main.script.js' ? process.argv.slice(2, 3) : [];
  return [import.meta.url, build, firstScript, ...command];
}

/** Replaces `import()`, which Node does not support in a cached script. */
async function importAny(specifier: string): Promise<unknown> {
  return specifier.startsWith('./') ? load(specifier) : await import(specifier);
}
