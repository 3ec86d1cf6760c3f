// The type error for an unknown column type lists the valid types in a literal. This file fails to
// compile if the literal in `Diagnosis` lacks a type.
import { expectTypeOf } from 'vitest';
import type { SimpleScalarName } from '../types/declaration.ts';
import type { DiagnosedSchema } from './schema.ts';

type Message = DiagnosedSchema<{ id: 'misspelled' }>['id'];

type Unlisted<Name extends string> = Name extends unknown
  ? `${Message},` extends `${string} ${Name}${',' | ' or '}${string}`
    ? never
    : Name
  : never;

expectTypeOf<Unlisted<SimpleScalarName>>().toBeNever();
