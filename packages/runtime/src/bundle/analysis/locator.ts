// Finds a function in the script that declares it, so that the analysis can follow its calls to
// other functions.
//
// For example, the text of `(item) => netPrice(item)` does not show which columns `netPrice` reads.
// The locator asks V8 for the script and the position of the arrow function, parses that script,
// and finds the declaration of `netPrice` there, or in the module from which the script imports it.
import {
  inspectFunction,
  inspectScript,
  type InspectedFunction,
  type InspectedScript,
} from '@lisping/runtime/host';
import type { Variable } from 'eslint-scope';
import type { ImportDeclaration } from 'estree';
import { fixedFunctionOf } from './bindings.ts';
import { functionAt, parseScript, textOf, type Script, type SourceFunction } from './script.ts';

/**
 * The length of the longest script to parse, in characters. Parsing that many takes about a second.
 */
const SCRIPT_LENGTH_MAX = 4_000_000;

/** The most scripts that stay parsed between runs. */
const PARSED_SCRIPTS_MAX = 16;

/**
 * A whole script that V8 has evaluated, as opposed to the text of one function that was parsed
 * alone.
 */
interface ParsedScript extends Script {
  readonly inspected: InspectedScript;
}

/** A whole script, with its state at the time of the analysis. */
interface LoadedScript extends ParsedScript {
  /**
   * The values of the top-level variables that functions capture. Empty if the top-level variables
   * are global.
   */
  readonly topLevel: ReadonlyMap<string, unknown>;
}

/**
 * Finds functions and their callees, and parses each script only once. A method returns undefined
 * if it is unsure.
 */
export class Locator {
  readonly #scriptsById = new Map<string, LoadedScript | undefined>();
  readonly #callees = new WeakMap<Variable, SourceFunction | undefined>();
  readonly #inspected = new WeakMap<object, InspectedFunction | undefined>();

  /** Like `inspectFunction`, but asks V8 only once for each function, since that is slow. */
  inspect(f: object): InspectedFunction | undefined {
    return this.#inspected.getOrInsertComputed(f, () => inspectFunction(f));
  }

  /**
   * Returns the syntax node of `f` within its whole script, where the outer variables of `f` can be
   * resolved.
   */
  locate(f: object): SourceFunction | undefined {
    const inspected = this.inspect(f);
    const script = inspected && this.#scriptOf(inspected);
    if (inspected === undefined || script === undefined) return undefined;
    // V8's position is inside the function's text, at or before its parameters.
    const text = textOf(f);
    const position = offsetOf(inspected, script.inspected);
    const start = script.inspected.source.lastIndexOf(text, position);
    const end = start + text.length;
    return start >= 0 && position < end ? functionAt(script, start, end) : undefined;
  }

  /** Returns the function that a variable of `script` always holds. */
  calleeOf(variable: Variable, script: Script): SourceFunction | undefined {
    return this.#callees.getOrInsertComputed(variable, () => this.#resolve(variable, script));
  }

  #resolve(variable: Variable, script: Script): SourceFunction | undefined {
    if (mayBeGlobal(variable, script)) return undefined;
    if (isLoaded(script) && variable.defs[0]?.type === 'ImportBinding')
      return this.#imported(variable, script);
    const node = fixedFunctionOf(variable, script);
    return node && { node, script };
  }

  /**
   * Returns the function behind `import { name }`, if the imported module declares it and never
   * reassigns it.
   */
  #imported({ name, defs: [binding] }: Variable, from: LoadedScript): SourceFunction | undefined {
    const value = from.topLevel.get(name);
    if (binding?.type !== 'ImportBinding' || typeof value !== 'function') return undefined;
    if (binding.node.type !== 'ImportSpecifier') return undefined;
    const callee = this.locate(value);
    if (callee === undefined || !isLoaded(callee.script)) return undefined;
    if (!importsDirectly(binding.parent, from, callee.script)) return undefined;
    const { imported } = binding.node;
    const exported =
      imported.type === 'Identifier' && exportedVariable(callee.script, imported.name);
    return exported && fixedFunctionOf(exported, callee.script) === callee.node
      ? callee
      : undefined;
  }

  #scriptOf(f: InspectedFunction): LoadedScript | undefined {
    const { scriptId } = f.location;
    return this.#scriptsById.getOrInsertComputed(scriptId, () => loadScript(f));
  }
}

/** Returns true if a variable may be global, so that any other script could assign it. */
export function mayBeGlobal({ name, scope }: Variable, script: Script): boolean {
  return isLoaded(script) && scope.block.type === 'Program' && !script.topLevel.has(name);
}

function isLoaded(script: Script): script is LoadedScript {
  return 'inspected' in script;
}

function loadScript({ location, scopes }: InspectedFunction): LoadedScript | undefined {
  const script = parseOnce(location.scriptId);
  // The top level of a CommonJS module is a closure.
  const outermost = scopes.findLast(({ description }) => /^(Module|Closure)/.test(description));
  const topLevel = new Map(Object.entries(outermost?.object ?? {}));
  return script && { ...script, topLevel };
}

/**
 * The scripts of the latest runs, by V8's id. The source of a script never changes, and asking the
 * debugger for it takes time in proportion to all the code of the process.
 */
const parsedScripts = new Map<string, ParsedScript | undefined>();

function parseOnce(scriptId: string): ParsedScript | undefined {
  if (!parsedScripts.has(scriptId)) {
    if (parsedScripts.size === PARSED_SCRIPTS_MAX) parsedScripts.clear();
    parsedScripts.set(scriptId, inspectAndParse(scriptId));
  }
  return parsedScripts.get(scriptId);
}

function inspectAndParse(scriptId: string): ParsedScript | undefined {
  const inspected = inspectScript(scriptId);
  if (inspected === undefined || inspected.source.length > SCRIPT_LENGTH_MAX) return undefined;
  const script = parseScript(inspected.source, inspected.isModule ?? false);
  return script && { ...script, inspected };
}

/** Converts the line and column of a function to an offset in the source of its script. */
function offsetOf({ location }: InspectedFunction, script: InspectedScript): number {
  const { lineNumber, columnNumber = 0 } = location;
  if (lineNumber === script.startLine) return columnNumber - script.startColumn;
  const lineBreak = /\r\n|[\n\r\u2028\u2029]/g;
  for (let line = script.startLine; line < lineNumber; line++) lineBreak.test(script.source);
  return lineBreak.lastIndex + columnNumber;
}

/**
 * Returns true if the import names `module` itself. We do not follow re-exports, which could supply
 * another function. Extensions are ignored, since a loader may map `.ts` to `.js`.
 */
function importsDirectly(
  { source }: ImportDeclaration,
  importer: LoadedScript,
  module: LoadedScript,
): boolean {
  const stemOf = (url: string): string => url.replace(/(\.[cm]?[jt]s)?(\?.*)?$/, '');
  const specifier = String(source.value);
  const base = importer.inspected.url;
  if (!URL.canParse(specifier, base)) return false;
  return stemOf(new URL(specifier, base).href) === stemOf(module.inspected.url);
}

/** Returns the variable that a module exports as `name`. */
function exportedVariable(module: Script, name: string): Variable | undefined {
  const program = module.scopes.globalScope?.block;
  if (program?.type !== 'Program') return undefined;
  for (const statement of program.body) {
    if (statement.type !== 'ExportNamedDeclaration') continue;
    const { declaration, specifiers } = statement;
    const declared = declaration ? module.scopes.getDeclaredVariables(declaration) : [];
    const variable = declared.find((each) => each.name === name && each.scope.block === program);
    if (variable !== undefined) return variable;
    const specifier = specifiers.find(
      ({ exported }) => 'name' in exported && exported.name === name,
    );
    if (specifier !== undefined) return module.variables.get(specifier.local);
  }
  return undefined;
}
