// Finds the types with which a program can write the columns of its rows, without a look at data.
//
// For example, `sales.lookup(shops, 'shop', 'shop', ['city'])` has the types in the schema of
// `sales`. Its `city` has the type in the schema of `shops`, but allows null, since a sale may have
// no shop. Unlike `ColumnTypes`, which serves warnings, this must know all digits and every null.
import type { SourceAnalyzer } from '@lisping/core';
import { declaredColumnsOf, findTimeType, orNull, type Declaration } from '@lisping/core/formats';
import type { Aggregation } from './aggregations.ts';
import type { Shape } from './shapes.ts';
import type { Node } from './nodes.ts';
import { usesOf } from './parent-uses.ts';
import type { WindowColumn } from './window-columns.ts';

/** The name of a column. In the rows of a join, '0' or '1' for the side comes before it. */
type Path = readonly string[];

/** Undefined if the plan does not decide the type. */
type Found = Declaration | undefined;

/** The aggregations and window columns that give an integer. */
const COUNTS: readonly string[] = [
  'count',
  'countDistinct',
  'approxCountDistinct',
  'rowNumber',
  'rank',
  'denseRank',
  'ntile',
];
/** Those that give one of their values, or null. A sum may need more digits than its values. */
const PICKS: readonly string[] = ['min', 'max', 'minBy', 'maxBy', 'lag', 'lead', 'fill'];

/** The types of the columns of several nodes. */
export class DeclaredTypes {
  readonly #analyzer: SourceAnalyzer | undefined;
  /** For each node, an entry for each of its columns, by the JSON of the path. */
  readonly #types = new Map<Node, ReadonlyMap<string, Found>>();

  constructor(analyzer: SourceAnalyzer | undefined) {
    this.#analyzer = analyzer;
  }

  /** Adds a node after its parents. `own` has the types that do not come from them. */
  add(node: Node, shape: Shape, own: ReadonlyMap<string, Found> | undefined): void {
    const given = own ?? (node.kind === 'read' ? new Map(declaredColumnsOf(node.format)) : null);
    const find = given ? ([name = '']: Path) => given.get(name) : this.#createFinder(node);
    const types = listPaths(shape).map((path) => [JSON.stringify(path), find(path)] as const);
    this.#types.set(node, new Map(types));
  }

  get(node: Node, path: Path): Found {
    return this.#types.get(node)?.get(JSON.stringify(path));
  }

  #createFinder(node: Node): (path: Path) => Found {
    if (node.kind === 'map') return (path) => this.#findInResult(node.f, node.parent, path);
    const uses = usesOf(node);
    const computed = new Map(Object.entries(computedColumnsOf(node)));
    const unmatched = new Set(listUnmatchedColumns(node));
    return (path) => {
      const [name = ''] = path;
      const column = computed.get(name);
      const kind = (column?.kind === 'aggregate' ? column.aggregation : column)?.kind;
      if (kind !== undefined && !PICKS.includes(kind))
        return COUNTS.includes(kind) ? 'int' : undefined;
      const types = uses.flatMap(({ parent, trace }) => {
        const place = trace(path);
        return place === null ? [] : ['f' in place ? undefined : this.get(parent, place)];
      });
      return findCommonType(types, kind !== undefined || unmatched.has(name));
    };
  }

  /**
   * Follows a column of a `map` to the columns that it copies. The origins leave out null, as in
   * `{ city: shop?.city ?? null }`, so each column that the function names allows it.
   */
  #findInResult(f: object, parent: Node, path: Path): Found {
    const built = this.#analyzer?.resultColumnsOf(f) ?? [];
    const spread = built.filter((each) => typeof each !== 'string');
    // In `{ ...sale, ...shop }`, a shop that lacks the column has no say in its type.
    const lacking = spread
      .map((part) => JSON.stringify([...part, ...path]))
      .filter((key) => this.#types.get(parent)?.has(key) !== true);
    const types = (this.#analyzer?.originsOf(f, path) ?? []).flatMap((origin): Found[] => {
      if (origin.kind === 'part')
        return lacking.includes(JSON.stringify(origin.path)) ? [] : [this.get(parent, origin.path)];
      const isText = origin.kind === 'call' && typeof origin.example === 'string';
      return [isText ? findTimeType(String(origin.example)) : undefined];
    });
    return findCommonType(types, built.includes(path[0] ?? ''));
  }
}

function listPaths(shape: Shape): Path[] {
  if (shape.kind !== 'pair')
    return shape.kind === 'columns' ? shape.names.map((name) => [name]) : [];
  return shape.sides.flatMap((side, at) => listPaths(side).map((path) => [String(at), ...path]));
}

function computedColumnsOf(node: Node): Readonly<Record<string, Aggregation | WindowColumn>> {
  if (node.kind === 'aggregate') return node.columns;
  return node.kind === 'flatMapGroups' && node.body.kind === 'window' ? node.body.columns : {};
}

/** Lists the columns that a `lookup` sets to null in a row without a match. */
function listUnmatchedColumns(node: Node): string[] {
  if (node.kind !== 'attach') return [];
  const isRequired = node.parent.kind === 'join' && node.parent.matches === 'exactly-one';
  return isRequired ? [] : node.columns.map(({ name }) => name);
}

/** Returns the type of values from several columns, which may differ only in allowing null. */
function findCommonType(types: readonly Found[], mayBeNull: boolean): Found {
  const isUniform = (list: readonly Found[]): boolean =>
    list.length === 1 || new Set(list.map((type) => JSON.stringify(type))).size === 1;
  if (!mayBeNull && isUniform(types)) return types[0];
  const nullable = types.map((type) => type && orNull(type, true));
  return isUniform(nullable) ? nullable[0] : undefined;
}
