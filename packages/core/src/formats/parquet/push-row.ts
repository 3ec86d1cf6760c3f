// Generates the function that checks a row, converts its values and adds them to their leaves, in
// one walk (ADR 96). For a column `id: 'int'`, the code is, in effect:
//
//   const stored = tryStore(row.id);
//   if (!Number.isNaN(stored)) leaves[0].pushInt64(stored, 0);
//   else pushPlainly(row.id, 0, leaves);
//
// The code handles only the usual values. It passes any other to the plain path
// (`createFieldWriter`, then `shred`), which defines the result and reports all errors.
import { compile, COMPILED_COLUMNS_MAX, escapeAll } from '../compile.ts';
import {
  createFieldWriter,
  createValuesOf,
  type Encoder,
  type OutputColumns,
} from '../schema/write-row.ts';
import type { Field, ScalarType } from '../types/column-type.ts';
import { STRING } from '../types/strings.ts';
import type { LeafWriter } from './leaf-writer.ts';
import { shred, type FieldNode, type StoredValue } from './nested/shredder.ts';

type Leaves = readonly LeafWriter[];

/**
 * Adds an output pair to the leaves of a row group.
 *
 * @throws `LISPING_E_VALUE` as `ValuesOf` does. Some leaves may then have the row already. That is
 * harmless, because the task fails even if the job catches the error.
 */
export type PushRow = (key: unknown, value: unknown, leaves: Leaves) => void;

/** Adds nothing and returns false, unless the row is a plain object with exactly the columns. */
type TryPushRow = (row: unknown, leaves: Leaves) => boolean;

/**
 * V8 optimizes a long function late or never, so the columns of a wide row are divided among
 * several.
 */
const FUNCTION_COLUMNS_MAX = 32;

const TO_PARQUET: Encoder = ({ type }) => type.parquet.store;

export function createPushRow(output: OutputColumns, root: FieldNode): PushRow {
  const tryPush = new CodeGenerator().compileRow(output, root);
  const valuesOf = createValuesOf(output, TO_PARQUET);
  return (key, value, leaves) => {
    if (value === undefined && tryPush?.(key, leaves) === true) return;
    shred(root, valuesOf(key, value) as StoredValue, 0, leaves); // its scalars come from `store`
  };
}

/** Where the generated code finds a value. Both properties are source text. */
interface Operand {
  readonly value: string;
  /** The repetition level of the value's first entry in each leaf. */
  readonly level: string;
}

class CodeGenerator {
  /** The functions and strings that the code refers to, by the names of their variables. */
  readonly #constants = new Map<string, unknown>();
  #variables = 0;

  /** Returns undefined if code cannot be generated, or would be too long. */
  compileRow({ columns, inPath }: OutputColumns, root: FieldNode): TryPushRow | undefined {
    if (root.leavesEnd > COMPILED_COLUMNS_MAX) return undefined;
    const statements = this.#pushFields(columns, root, { value: 'row', level: '0' });
    const bodies: string[] = [];
    while (statements.length > 0)
      bodies.push(statements.splice(0, FUNCTION_COLUMNS_MAX).join('\n'));
    const names = new Set([...columns.map(({ name }) => name), ...inPath]);
    const bind = compile<TryPushRow, unknown>(`(([${[...this.#constants.keys()].join()}]) => {
      ${bodies.map((body, at) => `function push${at}(row, leaves) { let stored; ${body} }`).join('\n')}
      return (row, leaves) => {
        if (!(${hasExactly('row', [...names])})) return false;
        ${bodies.map((_, at) => `push${at}(row, leaves);`).join('\n')}
        return true;
      };
    })(values)`);
    return bind?.([...this.#constants.values()]);
  }

  /** Returns a statement for each field of a row or a struct. */
  #pushFields(fields: readonly Field[], node: FieldNode, { value, level }: Operand): string[] {
    return fields.map((field, at) =>
      this.#pushField(field, node.children[at]!, {
        value: `${value}["${escapeAll(field.name)}"]`,
        level,
      }),
    );
  }

  #pushField(field: Field, node: FieldNode, { value: expression, level }: Operand): string {
    const value = this.#newVariable();
    const pushPlainly = this.#constant(createPlainPush(field, node));
    const cases = [
      ...this.#usualCases(field, node, { value, level }),
      `${pushPlainly}(${value}, ${level}, leaves);`,
    ];
    return `{ const ${value} = ${expression}; ${cases.join(' else ')} }`;
  }

  /** Returns an `if` statement for each kind of value that does not need the plain path. */
  #usualCases(field: Field, node: FieldNode, operand: Operand): string[] {
    const { type } = field;
    const { value, level } = operand;
    switch (type.kind) {
      case 'scalar': {
        const leaf = `leaves[${node.firstLeaf}]`;
        const ifNull = `if (${value} === null) ${leaf}.pushLevels(${node.definition - 1}, ${level});`;
        const ifValid = this.#pushScalar({ ...field, type }, leaf, operand);
        return field.isNullable ? [ifNull, ifValid] : [ifValid];
      }
      case 'struct': {
        const names = type.fields.map(({ name }) => name);
        const body = this.#pushFields(type.fields, node, operand).join('\n');
        return [`if (${hasExactly(value, names)}) { ${body} }`];
      }
      case 'list': {
        const item = node.children[0]!;
        const at = this.#newVariable();
        const itemLevel = this.#newVariable();
        return [
          `if (Array.isArray(${value}) && ${value}.length > 0) {
            for (let ${at} = 0; ${at} < ${value}.length; ${at}++) {
              const ${itemLevel} = ${at} === 0 ? ${level} : ${item.repetition};
              ${this.#pushField(type.item, item, { value: `${value}[${at}]`, level: itemLevel })}
            }
          }`,
        ];
      }
      case 'map':
        return []; // the plain path checks that the keys differ
    }
  }

  #pushScalar({ type, path }: Field<ScalarType>, leaf: string, { value, level }: Operand): string {
    const { tryStore, store, element } = type.parquet;
    if (type.fits === STRING.fits && store === STRING.parquet.store)
      return `if (typeof ${value} === 'string' && ${value}.isWellFormed()) ${leaf}.pushText(${value}, ${level});`;
    if (tryStore === undefined) {
      const stored = `${this.#constant(store)}(${value}, ${this.#constant(path)})`;
      return `if (${this.#constant(type.fits)}(${value})) ${leaf}.pushValue(${stored}, ${level});`;
    }
    const method = chooseNumberMethod(element.type);
    return `if (!Number.isNaN(stored = ${this.#constant(tryStore)}(${value}))) ${leaf}.${method}(stored, ${level});`;
  }

  /** Returns the name under which the code can use `value`. */
  #constant(value: unknown): string {
    const name = this.#newVariable();
    this.#constants.set(name, value);
    return name;
  }

  #newVariable(): string {
    return `v${this.#variables++}`;
  }
}

/**
 * Returns the plain path for one field. Most fields never need it, so it is prepared at its first
 * call.
 */
function createPlainPush(
  field: Field,
  node: FieldNode,
): (value: unknown, level: number, leaves: Leaves) => void {
  let convert: ReturnType<typeof createFieldWriter> | undefined;
  return (value, level, leaves) => {
    convert ??= createFieldWriter(field, TO_PARQUET);
    shred(node, convert(value) as StoredValue, level, leaves); // its scalars come from `store`
  };
}

function chooseNumberMethod(physicalType: string | undefined): keyof LeafWriter {
  if (physicalType === 'INT32') return 'pushInt32';
  return physicalType === 'INT64' ? 'pushInt64' : 'pushValue';
}

/**
 * Returns the source of a test that `object` is a plain object whose own properties are exactly
 * `names`.
 */
function hasExactly(object: string, names: readonly string[]): string {
  const has = (name: string): string =>
    name in Object.prototype
      ? `Object.hasOwn(${object}, "${escapeAll(name)}")`
      : `"${escapeAll(name)}" in ${object}`;
  // After the tests with `in`, V8 knows the shape of the object, and so its prototype without a
  // call.
  return [
    `typeof ${object} === 'object' && ${object} !== null`,
    ...names.map(has),
    `Object.getPrototypeOf(${object}) === Object.prototype`,
    `${object}[Symbol.toStringTag] === undefined`,
    `Object.keys(${object}).length === ${names.length}`,
  ].join(' && ');
}
