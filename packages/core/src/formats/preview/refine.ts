// Corrects the types that a binary file declares, where its first rows do not fit them.
import type { TypeNotes } from '../binary/description.ts';
import { convertValue } from '../schema/typed-values.ts';
import type { Field, ScalarType } from '../types/column-type.ts';
import { isRow } from '../types/convert.ts';
import { mapOf, orNull, type Declaration, type ScalarName } from '../types/declaration.ts';
import { BIGINT, INT } from '../types/numbers.ts';
import { STRING } from '../types/strings.ts';
import { DATE } from '../types/times.ts';

/**
 * The types to try if the declared one fails: for large integers, for fine or distant times, and
 * for distant days.
 */
const FALLBACKS: readonly ScalarType[] = [BIGINT, STRING, DATE];

export interface Sample {
  readonly notes: TypeNotes;
  /**
   * Whether the values are all that the table has. A list or a struct without nulls then allows
   * none.
   */
  readonly isComplete: boolean;
}

/**
 * Returns a declaration of the field that fits `values`, its sampled values as they are read
 * without a schema.
 */
export function refine(field: Field, values: readonly unknown[], sample: Sample): Declaration {
  const present = values.filter((value) => value !== null);
  const hasNulls = present.length < values.length;
  const isKnown = sample.isComplete && field.type.kind !== 'scalar' && present.length > 0;
  return orNull(refinePresent(field, present, sample), hasNulls || (field.isNullable && !isKnown));
}

function refinePresent(
  { type, path }: Field,
  values: readonly unknown[],
  sample: Sample,
): Declaration {
  switch (type.kind) {
    case 'scalar':
      return refineScalar(type, path, values, sample.notes).name as ScalarName;
    case 'list':
      return [refine(type.item, values.flat(), sample)];
    case 'map': {
      const pairs = values.flat().filter((pair) => Array.isArray(pair));
      const part = (at: number): unknown[] => pairs.map((pair): unknown => pair[at]);
      const keys = part(0).filter((key) => key !== null);
      return mapOf(refinePresent(type.key, keys, sample), refine(type.value, part(1), sample));
    }
    case 'struct': {
      const structs = values.filter(isRow);
      const refineField = (field: Field): [string, Declaration] => [
        field.name,
        refine(
          field,
          structs.map((struct) => struct[field.name]),
          sample,
        ),
      ];
      return Object.fromEntries(type.fields.map(refineField));
    }
  }
}

function refineScalar(
  declared: ScalarType,
  path: string,
  values: readonly unknown[],
  { widened }: TypeNotes,
): ScalarType {
  const holdsAll = (type: ScalarType): boolean =>
    values.every((value) => convertValue(type, value) !== undefined);
  const type = [declared, ...FALLBACKS].find(holdsAll) ?? declared;
  // An int and a bigint are stored alike.
  if (type === declared || declared === INT) return type;
  const earlier = widened.findIndex((note) => note.startsWith(`${path} (`));
  if (earlier >= 0) widened.splice(earlier, 1);
  widened.push(`${path} (as ${type.name}, since some values do not fit a ${declared.name})`);
  return type;
}
