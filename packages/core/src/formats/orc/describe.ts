// Describes the columns of an ORC file from its footer, for `lisping head`.
import type { InputFormat, RangeReader } from '@lisping/core';
import {
  decimalOf,
  exactly,
  nanoseconds,
  structOf,
  unsupported,
  widened,
  type Describe,
} from '../binary/description.ts';
import { tableInput } from '../binary/table-input.ts';
import { ifDeclarable } from '../columnar/describe-column.ts';
import { mapOf, orNull } from '../types/declaration.ts';
import { readFooter } from './footer.ts';
import { orcInput } from './reader.ts';
import type { OrcStruct, OrcType } from './types.ts';

export function* orcColumns(path: string, size: number): RangeReader<[string, Describe][]> {
  const { root } = yield* readFooter(path, size);
  return describeFields(root).map(([name, column]) => [name, ifDeclarable(column)]);
}

/** Like `orc()` without a schema, but leaves out the fields that `orc()` would refuse. */
export function orcWithoutUnions(): InputFormat<Record<string, unknown>> {
  const format = tableInput('orc', {}, (project) =>
    orcInput(project, { renameColumns: keepReadableFields }),
  );
  return format as InputFormat<Record<string, unknown>>; // the records of a table are rows
}

function keepReadableFields(struct: OrcStruct): OrcStruct {
  const fields = struct.fields.flatMap((field) => {
    const type = keepReadable(field.type);
    return type === null ? [] : [{ ...field, type }];
  });
  return { ...struct, fields };
}

function keepReadable(type: OrcType): OrcType | null {
  if (type.kind === 'struct') return keepReadableFields(type);
  if (type.kind === 'list') {
    const item = keepReadable(type.item);
    return item && { ...type, item };
  }
  if (type.kind === 'map') {
    const key = keepReadable(type.key);
    const value = keepReadable(type.value);
    return key && value && { ...type, key, value };
  }
  return type.kind === 'unsupported' ? null : type;
}

function describeFields({ fields }: OrcStruct): [string, Describe][] {
  return fields.map(({ name, type }) => [name, describeNullable(type)]);
}

/** Every type of ORC allows null. */
function describeNullable(type: OrcType): Describe {
  return (path, notes) => {
    const declared = describe(type)(path, notes);
    return declared && orNull(declared, true);
  };
}

function describe(type: OrcType): Describe {
  switch (type.kind) {
    case 'boolean':
    case 'string':
      return exactly(type.kind);
    case 'tinyint':
    case 'smallint':
      return widened(type.kind.toUpperCase(), 'int32');
    case 'int':
      return exactly('int32');
    case 'bigint':
      return exactly('int');
    case 'float':
      return exactly('float32');
    case 'double':
      return exactly('number');
    case 'varchar':
    case 'char':
      return widened(type.kind.toUpperCase(), 'string');
    case 'binary':
      return exactly('bytes');
    case 'decimal':
      return decimalOf(type.precision, type.scale);
    case 'date':
      return exactly('day');
    case 'timestamp':
      return nanoseconds('TIMESTAMP', 'datetime');
    case 'instant':
      return nanoseconds('TIMESTAMP WITH LOCAL TIME ZONE', 'timestamp');
    case 'struct':
      return structOf(describeFields(type));
    case 'list':
      return (path, notes) => {
        const item = describeNullable(type.item)(`${path}[]`, notes);
        return item && [item];
      };
    case 'map':
      return (path, notes) => {
        const key = describe(type.key)(`${path}.key`, notes);
        const value = describeNullable(type.value)(`${path}.value`, notes);
        return key && value && mapOf(key, value);
      };
    case 'unsupported':
      return unsupported(`it is ${type.name}`);
  }
}
