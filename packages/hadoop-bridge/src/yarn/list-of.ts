// The schema of a list in a response of YARN or an application master.
import * as v from 'valibot';

/** Also accepts a bare element, which is how Hadoop 3.5 writes a list of one. */
export function listOf<T>(element: v.GenericSchema<unknown, T>): v.GenericSchema<unknown, T[]> {
  return v.pipe(
    v.unknown(),
    v.transform((value) => [value ?? []].flat()),
    v.array(element),
  );
}
