// Converts the values of a binary format to the rows of a schema.
import type { FormatContext } from '@lisping/core';
import { createToObject } from '../compile.ts';
import { childrenOf, type Field, type ScalarType } from '../types/column-type.ts';
import { createConverter, type Conversion } from '../types/convert.ts';
import type { MatchedFile } from './column-matcher.ts';
import { mayBeAbsent, refuseRead, reportNotStored } from './read-row.ts';
import { positionOf } from './name-index.ts';
import type { Column } from './column.ts';
import { createToRows, type ToRows } from './vectors.ts';

/** Converts a value other than null to a type. Undefined means that it does not fit. */
export function convertValue(type: ScalarType, value: unknown): unknown {
  if (typeof value !== 'string') return type.fromValue(value);
  return (type.fromString ?? type.fromText)(value);
}

/** A column of the schema, as it is read from one file. */
export interface DeclaredColumn {
  readonly field: Field;
  /**
   * Returns the function that reads a nullable field which a struct lacks. `found` are the struct's
   * fields.
   */
  readonly absentField: (field: Field, found: readonly string[]) => () => null;
}

export function declareColumn(
  column: Column,
  input: string,
  context: FormatContext,
): DeclaredColumn {
  return {
    field: column,
    absentField(field, found) {
      const missing = { ...column, ...field };
      if (mayBeAbsent(missing, context.base)) return () => null;
      // All structs of a file have the same fields, so the name may be misspelled.
      return () => {
        const declared = findSiblings(column, field).map(({ name }) => name);
        reportNotStored(missing, input, { found, declared }, context);
        return null;
      };
    },
  };
}

/** Returns the declared fields of the struct within `parent` that has `field`. */
function findSiblings(parent: Field, field: Field): readonly Field[] {
  const children = childrenOf(parent);
  const isOwner = parent.type.kind === 'struct' && children.some(({ path }) => path === field.path);
  if (isOwner) return parent.type.declared ?? children;
  return children.flatMap((child) => findSiblings(child, field));
}

function fromBinary({ absentField }: DeclaredColumn): Conversion {
  return {
    scalar:
      ({ type }) =>
      (value) =>
        convertValue(type, value),
    refuse: refuseRead,
    absent: (field, struct) => absentField(field, Object.keys(struct))(),
  };
}

/**
 * `fields` are the values of the columns that are read. Returns undefined for a row that is skipped
 * as malformed.
 */
export type ToRow = (fields: readonly unknown[], offset: number) => object | undefined;

/**
 * Both builders take only the columns that are read from the file, in the order of its `sources`.
 */
export function createRowBuilders(
  file: MatchedFile,
  input: string,
  context: FormatContext,
): { toRow: ToRow; toRows: ToRows } {
  const names = file.sources.filter(({ index }) => index >= 0).map(({ column }) => column.name);
  const toRow = file.createRowBuilder<readonly unknown[]>({
    createGetter({ column }) {
      const convert = createConverter(column, fromBinary(declareColumn(column, input, context)));
      const at = positionOf(names, column.name);
      return (fields) => convert(fields[at]);
    },
    toText: (fields) => JSON.stringify(createToObject(names)(fields), withoutLoss),
  });
  const inVectors = file.sources.map((each) => ({
    ...each,
    index: positionOf(names, each.column.name),
  }));
  return { toRow, toRows: createToRows(inVectors) };
}

/**
 * Replaces the values that JSON cannot hold, so that a rejected record can be recovered from its
 * text.
 */
function withoutLoss(this: Record<string, unknown>, name: string, value: unknown): unknown {
  const original = this[name]; // before its `toJSON`
  if (original instanceof Uint8Array) return Buffer.from(original).toString('base64');
  if (typeof value === 'bigint')
    return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  return typeof value === 'number' && !Number.isFinite(value) ? String(value) : value;
}
