// Finds the type of a column by following it back to where it comes from, for the warnings about
// comparisons.
//
// For example, `sales.map((sale) => ({ when: sale.at })).filter(f)` gives `f` the column `when`. It
// is a copy of the column `at` of `sales`, and so has the type that the schema gives to `at`.
import { isDecimal, type RowPosition, type ValueOrigin, type SourceAnalyzer } from '@lisping/core';
import { findTimeType, TIME_TYPES, type TimeType } from '@lisping/core/formats';
import { lacksColumn } from '../logical/shapes.ts';
import type { Node } from '../logical/nodes.ts';
import { usesOf, type Place } from '../logical/parent-uses.ts';
import { descend, evaluate, type Recursion } from '../logical/recursion.ts';

/**
 * The types that JavaScript's operators or a join can compare wrongly. `other` is any other type,
 * or one that is not certain.
 */
export type ComparedType = TimeType | (typeof PLAIN_TYPES)[number] | 'decimal' | 'other';

/** The types that have the same name here as in a schema. */
const PLAIN_TYPES = [
  'string',
  'boolean',
  'date',
  'int',
  'int32',
  'bigint',
  'number',
  'float32',
] as const;

export function isTimeType(type: string | undefined): type is TimeType {
  return TIME_TYPES.some((each) => each === type);
}

interface TypedFunction {
  readonly f: object;
  /** Undefined if no argument is a row. */
  readonly rowAt: RowPosition | undefined;
  readonly typeOf: (path: readonly string[]) => ComparedType;
}

/** Undefined for a column that the rows certainly lack. */
type Found = ComparedType | undefined;

/** Finds the types of columns. It remembers them, since many functions may ask for the same one. */
export class ColumnTypes {
  readonly #analyzer: SourceAnalyzer | undefined;
  /** The types in each node's rows, by the JSON of their paths. */
  readonly #known = new Map<Node, Map<string, Found>>();

  constructor(analyzer: SourceAnalyzer | undefined) {
    this.#analyzer = analyzer;
  }

  /**
   * Returns the type of a place in a node's rows. Its values may have several origins, as in a
   * union or in `{ ...sale, ...offer }`. The result is `other` unless all have the same type.
   */
  find(rows: Node, place: Place): ComparedType {
    return evaluate(this.#ofPlace(rows, place)) ?? 'other';
  }

  /** Lists the functions of a node, each with the types in the row or the pair that it gets. */
  listFunctions(node: Node): TypedFunction[] {
    const ofPair = node.kind === 'join' ? (node.resolve ?? node.where) : undefined;
    const functions = usesOf(node).flatMap(({ parent, functions: own }) =>
      own
        .filter(({ f }) => f !== ofPair)
        .map(({ f, rowAt }): TypedFunction => ({
          f,
          rowAt,
          typeOf: (path) => this.find(parent, path),
        })),
    );
    if (node.kind !== 'join' || ofPair === undefined) return functions;
    const typeOf: TypedFunction['typeOf'] = ([side, ...path]) =>
      this.find(side === '0' ? node.left : node.other, path);
    return [...functions, { f: ofPair, rowAt: 'pair', typeOf }];
  }

  *#ofPlace(node: Node, place: Place): Recursion<Found> {
    let type: Found;
    for (const origin of originsAt(place, this.#analyzer)) {
      if (origin.kind === 'part')
        type = commonType(type, yield* descend(this.#ofPath(node, origin.path)));
      else
        type = commonType(type, origin.kind === 'call' ? typeOfExample(origin.example) : 'other');
    }
    return type;
  }

  *#ofPath(node: Node, path: readonly string[]): Recursion<Found> {
    const known = this.#known.getOrInsertComputed(node, () => new Map<string, Found>());
    const key = JSON.stringify(path);
    if (known.has(key)) return known.get(key);
    // In `{ ...sale, ...offer }`, an offer that lacks the column has no say in its type.
    const [name] = path;
    if (name !== undefined && lacksColumn(node, name)) return undefined;
    const inParents = usesOf(node).flatMap(({ parent, trace }) => {
      const place = trace(path);
      return place === null ? [] : { parent, place };
    });
    let type = inParents.length === 0 ? typeInSchema(node, path) : undefined;
    for (const { parent, place } of inParents)
      type = commonType(type, yield* this.#ofPlace(parent, place));
    known.set(key, type);
    return type;
  }
}

function commonType(a: Found, b: Found): Found {
  if (a === undefined || b === undefined) return a ?? b;
  return a === b ? a : 'other';
}

function originsAt(place: Place, analyzer: SourceAnalyzer | undefined): readonly ValueOrigin[] {
  if (!('f' in place)) return [{ kind: 'part', path: place }];
  return analyzer?.originsOf(place.f, place.path) ?? [{ kind: 'unknown' }];
}

function typeInSchema(node: Node, [column, ...rest]: readonly string[]): ComparedType {
  if (node.kind !== 'read' || node.keeps === 'rejected') return 'other';
  if (column === undefined || rest.length > 0) return 'other';
  const name = node.format.table?.typeNameOf?.(column);
  if (name?.startsWith('decimal(') === true) return 'decimal';
  return [...TIME_TYPES, ...PLAIN_TYPES].find((type) => type === name) ?? 'other';
}

function typeOfExample(example: unknown): ComparedType {
  if (isDecimal(example)) return 'decimal';
  if (typeof example !== 'string') return 'other';
  return findTimeType(example) ?? 'other';
}
