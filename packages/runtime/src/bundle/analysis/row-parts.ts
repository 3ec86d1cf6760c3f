// Tracks which expressions in a user's function stand for a part of its row.
import type { Variable } from 'eslint-scope';
import type { Node, ObjectPattern } from 'estree';
import type { Script } from './script.ts';
import { nameOf } from './syntax.ts';

/** The property names and array indexes that lead from the row to one of its parts. */
export type Path = readonly string[];

/** A copy of the part at `path`, without the `omitted` properties. */
interface Rest {
  readonly path: Path;
  readonly omitted: readonly string[];
}

/**
 * Tracks the variables that hold a part of the row. After `const { at } = row.order`, `at` holds
 * `['order', 'at']`.
 */
export class RowParts {
  /** The parts that went to a variable that is not tracked. */
  readonly untracked: Path[] = [];
  readonly #script: Script;
  readonly #paths = new Map<Variable | undefined, Path>();
  readonly #rests = new Map<Variable | undefined, Rest>();

  constructor(script: Script) {
    this.#script = script;
  }

  /**
   * Records that a pattern receives the part at `path`. A variable that is assigned again is left
   * out.
   */
  bind(pattern: Node, path: Path): void {
    if (pattern.type === 'Identifier') {
      const variable = this.#fixedVariable(pattern);
      if (variable === undefined) this.untracked.push(path);
      else this.#paths.set(variable, path);
    } else if (pattern.type === 'ArrayPattern') {
      for (const [at, item] of pattern.elements.entries())
        if (item !== null) this.bind(item, [...path, String(at)]);
    } else if (pattern.type === 'ObjectPattern') {
      this.#bindProperties(pattern, path);
    } else {
      this.untracked.push(path);
    }
  }

  #bindProperties({ properties }: ObjectPattern, path: Path): void {
    const omitted: string[] = [];
    for (const [at, property] of properties.entries()) {
      if (property.type === 'RestElement') {
        const variable = this.#fixedVariable(property.argument);
        const hasKnownNames = omitted.length === at;
        if (variable !== undefined && hasKnownNames) this.#rests.set(variable, { path, omitted });
        continue;
      }
      const name = nameOf(property);
      if (name === undefined) continue;
      omitted.push(name);
      this.bind(property.value, [...path, name]);
    }
  }

  /** Returns the variable that a name declares, unless it is declared or assigned again. */
  #fixedVariable(name: Node): Variable | undefined {
    const variable = this.#script.variables.get(name);
    const isFixed = variable?.references.every((each) => !each.isWrite() || each.init === true);
    return isFixed === true && variable?.defs.length === 1 ? variable : undefined;
  }

  /** Describes the variable `others` of a pattern such as `{ id, ...others }`. */
  restOf(node: Node): Rest | undefined {
    return this.#rests.get(this.#script.variables.get(node));
  }

  /**
   * Returns the path of an expression such as `row.order.at`, or undefined if it is not a known
   * part of the row.
   */
  pathOf(node: Node): Path | undefined {
    if (node.type === 'Identifier') return this.#paths.get(this.#script.variables.get(node));
    if (node.type === 'ChainExpression') return this.pathOf(node.expression);
    if (node.type !== 'MemberExpression') return undefined;
    const outer = this.pathOf(node.object);
    const name = nameOf(node);
    return outer === undefined || name === undefined ? undefined : [...outer, name];
  }
}
