// The rules of the data flow analysis, one for each kind of syntax. The demand on a value is the
// set of its parts that later code can observe. A rule derives the demands on the operands of an
// expression from the demand on its result.
//
// For example, if only `city` is demanded of `a ? b : c.home`, then `b` must keep `city`, `c` must
// keep `home.city`, and `a`, which is only tested, needs none of its properties (`NOTHING`). Syntax
// without a rule demands its operands `WHOLE`, which is always safe. `data-flow.ts` repeats the
// visit until no demand grows.
import {
  NOTHING,
  projectionAt,
  projectionOnto,
  unionOf,
  WHOLE,
  type Projection,
} from '@lisping/core';
import type { Variable } from 'eslint-scope';
import type * as ES from 'estree';
import { isDeclaredIn } from './bindings.ts';
import { combine, tested, throughProperty, UNUSED, type Demand } from './demand.ts';
import { childrenOf, type Script, type SourceFunction } from './script.ts';
import { isDataProperty, isIndex, nameOf, receiverOf } from './syntax.ts';

/**
 * What a demand is recorded for: a variable, the pattern of a parameter, or a function, which
 * stands for its result.
 */
export type Subject = Variable | ES.Pattern | ES.Function;

/** The demands that are known so far. */
export interface Demands {
  add(subject: Subject, demand: Demand): void;
  demandOn(subject: Subject): Demand;
  demandOnArgument(callee: ES.Function, position: number): Demand;
  resolveCallee(name: ES.Identifier, script: Script): SourceFunction | undefined;
  /** Records a call. Returns false if the callee cannot be analyzed. */
  call(callee: SourceFunction, result: Demand): boolean;
}

/** Adds the demands of a function's code. Returns the number of nodes that it visited. */
export function visitFunction(f: SourceFunction, demands: Demands): number {
  const visitor = new Visitor(f, demands);
  visitor.visitFunction(f.node, demands.demandOn(f.node));
  return visitor.steps;
}

class Visitor {
  readonly #root: SourceFunction;
  readonly #demands: Demands;
  /** The demand on the result of the innermost function. */
  #returned: Demand = UNUSED;
  steps = 0;

  constructor(root: SourceFunction, demands: Demands) {
    this.#root = root;
    this.#demands = demands;
  }

  visitFunction(node: ES.Function, result: Demand): void {
    const outer = this.#returned;
    // The caller of an async function or a generator gets a promise or an iterator. `result`
    // describes that wrapper, and says nothing about the returned value.
    this.#returned = node.async === true || node.generator === true ? WHOLE : result;
    this.#visit(node.body, this.#returned);
    for (const parameter of node.params) this.#demands.add(parameter, this.#bind(parameter));
    this.#returned = outer;
  }

  #visit(node: ES.Node | null | undefined, demand: Demand): void {
    if (node === null || node === undefined) return;
    this.steps++;
    // oxlint-disable-next-line typescript/switch-exhaustiveness-check -- the default is safe for all syntax
    switch (node.type) {
      case 'Identifier': {
        const variable = this.#root.script.variables.get(node);
        if (variable !== undefined) this.#demands.add(variable, demand);
        return;
      }
      case 'MemberExpression': {
        const name = nameOf(node);
        if (name === undefined) return this.#visitOperands(node);
        return this.#visit(node.object, throughProperty(name, demand));
      }
      case 'ChainExpression':
        return this.#visit(node.expression, demand);
      case 'ObjectExpression':
        return this.#visitObject(node, demand);
      case 'ArrayExpression':
        return this.#visitArray(node, demand);
      case 'CallExpression':
        return this.#visitCall(node, demand);
      case 'TaggedTemplateExpression':
        this.#visit(receiverOf(node.tag), WHOLE);
        return this.#visitOperands(node);
      case 'ArrowFunctionExpression':
      case 'FunctionExpression':
      case 'FunctionDeclaration':
        return this.visitFunction(node, WHOLE); // any code may call it
      case 'IfStatement':
      case 'ConditionalExpression':
        this.#visit(node.test, NOTHING);
        this.#visit(node.consequent, demand);
        return this.#visit(node.alternate, demand);
      case 'LogicalExpression':
        this.#visit(node.left, tested(demand));
        return this.#visit(node.right, demand);
      case 'UnaryExpression':
        return this.#visit(node.argument, TESTS.has(node.operator) ? NOTHING : WHOLE);
      case 'BinaryExpression':
        if (!this.#isNullTest(node)) return this.#visitOperands(node);
        this.#visit(node.left, NOTHING);
        return this.#visit(node.right, NOTHING);
      case 'SequenceExpression':
        for (const each of node.expressions.slice(0, -1)) this.#visit(each, UNUSED);
        return this.#visit(node.expressions.at(-1), demand);
      case 'AssignmentExpression':
        if (node.operator !== '=') return this.#visitOperands(node);
        return this.#visit(node.right, combine(demand, this.#bind(node.left)));
      case 'VariableDeclaration':
        // `using` calls a method of its value.
        if (node.kind.endsWith('using')) return this.#visitOperands(node);
        for (const { id, init } of node.declarations) this.#visit(init, this.#bind(id));
        return;
      case 'ExpressionStatement':
        return this.#visit(node.expression, UNUSED);
      case 'ReturnStatement':
        return this.#visit(node.argument, this.#returned);
      case 'WhileStatement':
      case 'DoWhileStatement':
        this.#visit(node.body, UNUSED);
        return this.#visit(node.test, NOTHING);
      case 'ForStatement':
        for (const each of [node.body, node.update, node.init]) this.#visit(each, UNUSED);
        return this.#visit(node.test, NOTHING);
      default:
        return this.#visitOperands(node);
    }
  }

  /**
   * Demands every child of a node whole. Demands flow from later statements to earlier ones, so
   * visiting the last child first takes fewer rounds.
   */
  #visitOperands(node: ES.Node): void {
    for (const child of childrenOf(node).toReversed()) this.#visit(child, WHOLE);
  }

  /**
   * Passes the demand on each property of an object literal to the expressions that may supply that
   * property.
   */
  #visitObject(node: ES.ObjectExpression, demand: Demand): void {
    const isPlain = node.properties.every((each) =>
      // A demand for an index may come from an array pattern, as in `const [a] = { ...b }`. That
      // calls an iterator which was copied from `b`, and which can read any property.
      each.type === 'Property' ? isDataProperty(each) : !namesIndex(demand),
    );
    if (demand === WHOLE || !isPlain) return this.#visitOperands(node);
    // In `{ ...row, id: 1 }`, the later `id` replaces `row.id`. So go backward, and drop each name
    // once it is supplied.
    const remaining = new Map(demand);
    for (const each of node.properties.toReversed()) {
      if (each.type === 'SpreadElement') {
        this.#visit(each.argument, new Map(remaining));
        continue;
      }
      const name = String(nameOf(each));
      this.#visit(each.value, remaining.get(name));
      remaining.delete(name);
    }
  }

  #visitArray(node: ES.ArrayExpression, demand: Demand): void {
    const hasSpread = node.elements.some((each) => each?.type === 'SpreadElement');
    if (hasSpread) return this.#visitOperands(node);
    for (const [index, element] of node.elements.entries()) {
      this.#visit(element, demand === UNUSED ? UNUSED : projectionAt(demand, index));
    }
  }

  /**
   * Demands of each argument what the callee observes. An unknown callee may observe all arguments,
   * and `this`.
   */
  #visitCall(node: ES.SimpleCallExpression, demand: Demand): void {
    const hasSpread = node.arguments.some(({ type }) => type === 'SpreadElement');
    const callee =
      node.callee.type === 'Identifier' && !hasSpread
        ? this.#demands.resolveCallee(node.callee, this.#root.script)
        : undefined;
    if (callee === undefined || !this.#demands.call(callee, demand)) {
      this.#visit(receiverOf(node.callee), WHOLE);
      return this.#visitOperands(node);
    }
    for (const [position, argument] of node.arguments.entries()) {
      this.#visit(argument, this.#demands.demandOnArgument(callee.node, position));
    }
  }

  /**
   * Visits the expressions in a pattern, and returns the demand on the value that is assigned to
   * it.
   */
  #bind(pattern: ES.Pattern): Demand {
    this.steps++;
    switch (pattern.type) {
      case 'Identifier': {
        const variable = this.#root.script.variables.get(pattern);
        const isLocal = variable !== undefined && isDeclaredIn(variable, this.#root.node);
        return isLocal ? this.#demands.demandOn(variable) : WHOLE;
      }
      case 'AssignmentPattern': {
        const demand = this.#bind(pattern.left);
        this.#visit(pattern.right, demand);
        return tested(demand);
      }
      case 'ObjectPattern':
        return pattern.properties.map((each) => this.#bindProperty(each)).reduce(unionOf, NOTHING);
      case 'ArrayPattern': {
        const demand = pattern.elements
          .map((each, index) => this.#bindElement(each, index))
          .reduce(unionOf, NOTHING);
        // An array pattern runs the value's iterator even if no element is used. `#visitObject`
        // recognizes iteration by a demand for an index, so always name one.
        return demand === NOTHING ? projectionOnto(0, NOTHING) : demand;
      }
      case 'MemberExpression':
      case 'RestElement':
        this.#visit(pattern, WHOLE);
        return WHOLE;
    }
  }

  #bindProperty(node: ES.AssignmentProperty | ES.RestElement): Projection {
    const name = node.type === 'Property' ? nameOf(node) : undefined;
    if (node.type === 'Property' && name !== undefined) {
      return throughProperty(name, this.#bind(node.value));
    }
    this.#visitOperands(node);
    return WHOLE;
  }

  #bindElement(node: ES.Pattern | null, index: number): Projection {
    if (node === null) return NOTHING;
    const demand = this.#bind(node);
    return node.type === 'RestElement' ? WHOLE : throughProperty(index, demand);
  }

  #isNullTest({ operator, left, right }: ES.BinaryExpression): boolean {
    const isNullish = (node: ES.Node): boolean => {
      if (node.type === 'Literal') return node.raw === 'null';
      if (node.type === 'UnaryExpression') return node.operator === 'void';
      const isGlobal = !this.#root.script.variables.has(node);
      return node.type === 'Identifier' && node.name === 'undefined' && isGlobal;
    };
    return EQUALITIES.has(operator) && (isNullish(left) || isNullish(right));
  }
}

/** The unary operators that observe only the type or truthiness of their operand. */
const TESTS = new Set(['!', 'typeof']);
const EQUALITIES = new Set(['==', '!=', '===', '!==']);

/** Returns true if a demand names an array index. */
function namesIndex(demand: Demand): boolean {
  return demand !== UNUSED && demand !== WHOLE && [...demand.keys()].some(isIndex);
}
