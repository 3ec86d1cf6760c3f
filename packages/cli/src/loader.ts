// Loads the executable's scripts through the code cache, each once per thread. bundle.mjs puts this
// module next to the scripts, and generates the entry modules that call it.
//
// The executable is bundled into several scripts. The code cache stores V8's compiled code for them, to speed up
// startup.
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { openCodeCache } from '@lisping/bundle/code-cache';

/** What a script evaluates to: a function that fills `module.exports`, like Node's CommonJS wrapper. */
type Evaluate = (
  module: { exports: unknown },
  require: NodeJS.Require,
  loadScript: typeof load,
  importModule: typeof importAny,
  importMeta: ImportMeta,
) => void;

const require = createRequire(import.meta.url);
const modules = new Map<string, unknown>();
// Each kind of thread and each command loads different scripts, and so has its own cache entry.
const compile = openCodeCache([import.meta.url, ...process.argv.slice(1, 3)]);

/** Returns the exports of the script at a relative URL. Scripts do not import each other in cycles. */
export function load(name: string): unknown {
  if (!modules.has(name)) {
    const script = compile(fileURLToPath(new URL(name, import.meta.url)));
    const evaluate = script.runInThisContext() as Evaluate;
    const module = { exports: {} };
    evaluate(module, require, load, importAny, import.meta);
    modules.set(name, module.exports);
  }
  return modules.get(name);
}

/** Replaces `import()`, which Node does not support in a cached script. */
async function importAny(specifier: string): Promise<unknown> {
  return specifier.startsWith('./') ? load(specifier) : await import(specifier);
}
