// Describes a nested column as its file has it: with all its fields, and with the values of their
// logical types. A job without a schema gets these values, and an error shows them. An old form of
// a list gets the same parts as the standard one.
import { assert } from '@lisping/core';
import type { SchemaTree } from 'hyparquet';
import type { ColumnType } from '../../types/column-type.ts';
import { converterOf, isLocalTime, shapeOf, type ColumnNode } from '../values.ts';
import type { Part } from './assembly.ts';
import { levelsWithin, type LeafEntries } from './leaf-entries.ts';
import { ROW_LEVELS, withinList, type Levels } from './levels.ts';

/**
 * The type of a part in the schema, if it has one. It affects only decimals, local times and the
 * defaults of added fields.
 */
type Wanted = ColumnType | undefined;

const NO_VALUE: Part = { kind: 'absent', read: () => null };

/** `firstLeaves` is the result of `decodeLeaves`. */
export function describeStored(
  column: ColumnNode,
  firstLeaves: ReadonlyMap<SchemaTree, LeafEntries>,
  wanted: Wanted,
): Part {
  return new Describer(firstLeaves).describe(column, ROW_LEVELS, wanted);
}

class Describer {
  readonly #firstLeaves: ReadonlyMap<SchemaTree, LeafEntries>;

  constructor(firstLeaves: ReadonlyMap<SchemaTree, LeafEntries>) {
    this.#firstLeaves = firstLeaves;
  }

  describe(node: ColumnNode, outer: Levels, wanted: Wanted): Part {
    const levels = levelsWithin(node, outer);
    const { repetition_type: repetition } = node.element;
    if (repetition === 'REPEATED')
      return { kind: 'list', levels, item: this.#describePresent(node, levels, itemOf(wanted)) };
    const present = this.#describePresent(node, levels, wanted);
    // Many writers make every field optional. If such a field has no nulls, it also fits a type
    // that allows none. A null has an entry that is defined just down to the outer level.
    const hasNulls =
      repetition === 'OPTIONAL' && this.#firstLeafOf(node).definitions.includes(outer.definition);
    return hasNulls ? { kind: 'optional', levels, present } : present;
  }

  /** Describes one value of a node, whether or not the node is optional or repeated. */
  #describePresent(node: ColumnNode, levels: Levels, wanted: Wanted): Part {
    if (node.children.length === 0) return this.#describeScalar(node, wanted);
    const shape = shapeOf(node);
    const ofItem = withinList(levels);
    switch (shape.kind) {
      case 'list':
        return {
          kind: 'list',
          levels: ofItem,
          item: this.describe(shape.item, ofItem, itemOf(wanted)),
        };
      case 'old list':
        return this.describe(shape.repeated, levels, wanted);
      case 'map': {
        const map = wanted?.kind === 'map' ? wanted : undefined;
        const key = this.describe(shape.key, ofItem, map?.key.type);
        const value = shape.value ? this.describe(shape.value, ofItem, map?.value.type) : NO_VALUE;
        return { kind: 'list', levels: ofItem, item: { kind: 'pair', key, value } };
      }
      case 'struct':
        return this.#describeStruct(node, levels, wanted);
    }
  }

  #describeScalar(node: ColumnNode, wanted: Wanted): Part {
    const leaf = this.#firstLeafOf(node);
    const isDecimal = wanted?.kind === 'scalar' && wanted.json === 'decimal';
    const isLocalText = wanted?.name === 'string' && isLocalTime(node.element);
    const convert = converterOf(node.element, isDecimal || isLocalText ? wanted : undefined);
    return { kind: 'scalar', leaf, pages: leaf.pages, convert };
  }

  #describeStruct(node: ColumnNode, levels: Levels, wanted: Wanted): Part {
    const fields = new Map<string, Part>();
    const wantedTypes = fieldTypesOf(wanted);
    const live = node.children.filter((child: ColumnNode) => child.isDropped !== true);
    for (const child of live) {
      const { name } = child.element;
      fields.set(name, this.describe(child, levels, wantedTypes.get(name)));
    }
    for (const { name, text } of node.defaults ?? []) {
      const type = wantedTypes.get(name);
      // Text that does not fit stays text, so that the schema reports it.
      const read = (): unknown => (type?.kind === 'scalar' ? (type.fromText(text) ?? text) : text);
      fields.set(name, { kind: 'absent', read });
    }
    return { kind: 'struct', fields, levels, firstLeaf: this.#firstLeafOf(node) };
  }

  #firstLeafOf(node: SchemaTree): LeafEntries {
    const leaf = this.#firstLeaves.get(node);
    assert(leaf !== undefined, 'every node of the column has been decoded');
    return leaf;
  }
}

function itemOf(list: Wanted): Wanted {
  return list?.kind === 'list' ? list.item.type : undefined;
}

function fieldTypesOf(struct: Wanted): Map<string, ColumnType> {
  const fields = struct?.kind === 'struct' ? struct.fields : [];
  return new Map(fields.map(({ name, type }) => [name, type]));
}
