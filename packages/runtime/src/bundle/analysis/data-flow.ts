// Finds the parts of an argument that a function can observe, so that the optimizer can drop the
// other columns. The method follows Hueske et al., "Opening the Black Boxes in Data Flow
// Optimization" (VLDB 2012).
//
// The demand on a value is the set of its parts that later code can observe. Demands flow backward,
// from the result of a function to its parameters. Suppose that the caller of this function reads
// only `city`:
//
//   (row) => { const to = row.address; return { city: to.city, id: row.id }; }
//
// The demand on `to` is then `city`, and the demand on `row` is `address.city`. The column `id` is
// not needed.
//
// The analysis ignores the order of statements: a variable's demand is the union over all of its
// reads, and applies to every value that is assigned to it. A value that is stored anywhere else,
// such as in a property or an outer variable, is needed whole. So mutation and aliases cannot hide
// a read.
import { WHOLE, type Projection } from '@lisping/core';
import type { Function as FunctionNode, Identifier } from 'estree';
import { isOpaque } from './bindings.ts';
import { combine, sizeOf, tested, truncated, UNUSED, type Demand } from './demand.ts';
import type { Script, SourceFunction } from './script.ts';
import { visitFunction, type Demands, type Subject } from './visitor.ts';

/** Returns the function that a call by this name always reaches, if it is known. */
export type CalleeResolver = (name: Identifier, script: Script) => SourceFunction | undefined;

/**
 * The most syntax nodes and properties to visit, over all rounds. Beyond that, the whole argument
 * counts as needed.
 */
const STEPS_MAX = 50_000;

/**
 * Returns what `f` can observe of its argument at the index `at`, if the caller observes the parts
 * `result` of what `f` returns.
 */
export function projectionOfArgument(
  f: SourceFunction,
  at: number,
  result: Projection,
  resolveCallee: CalleeResolver,
): Projection {
  const solver = new Solver(resolveCallee);
  if (!solver.call(f, result) || !solver.solve()) return WHOLE;
  return tested(solver.demandOnArgument(f.node, at));
}

/**
 * Visits a function and its callees in rounds, until no demand grows. A function that is called in
 * several places has one set of demands, which is the union over those calls.
 */
class Solver implements Demands {
  readonly resolveCallee: CalleeResolver;
  readonly #demands = new Map<Subject, Demand>();
  readonly #functions = new Map<FunctionNode, SourceFunction>();
  #hasGrown = false;
  #steps = 0;

  constructor(resolveCallee: CalleeResolver) {
    this.resolveCallee = resolveCallee;
  }

  /** Computes the demands. Returns false if they do not converge within `STEPS_MAX` steps. */
  solve(): boolean {
    do {
      this.#hasGrown = false;
      // The iteration includes the callees that are added on the way.
      for (const f of this.#functions.values()) {
        const visited = visitFunction(f, this); // also adds to #steps
        this.#steps += visited;
        if (this.#steps > STEPS_MAX) return false;
      }
    } while (this.#hasGrown);
    return true;
  }

  call(callee: SourceFunction, result: Demand): boolean {
    if (!this.#functions.has(callee.node) && isOpaque(callee)) return false;
    this.#functions.set(callee.node, callee);
    this.add(callee.node, result);
    return true;
  }

  add(subject: Subject, demand: Demand): void {
    if (demand === UNUSED || this.#steps > STEPS_MAX) return;
    this.#steps += sizeOf(demand);
    const known = this.demandOn(subject);
    const combined = combine(known, truncated(demand));
    if (combined === known) return;
    this.#demands.set(subject, combined);
    this.#hasGrown = true;
  }

  demandOn(subject: Subject): Demand {
    return this.#demands.get(subject);
  }

  demandOnArgument({ params }: FunctionNode, position: number): Demand {
    const parameter = params[position];
    if (parameter !== undefined) return this.demandOn(parameter);
    return params.at(-1)?.type === 'RestElement' ? WHOLE : UNUSED;
  }
}
