// The format numbers of the files that Lisping leaves for a later run, which may be of another
// release. docs/reference/stored-formats.md lists these files.
import { LispingError } from '@lisping/core';

/**
 * Returns true if the member `format` of a stored record is a number from 1 to `latest`, and false
 * if it is corrupt. A record without that member has format 1. Call this before you validate the
 * other members, since a later format may have changed them.
 *
 * @throws `LISPING_E_LATER_FORMAT` if the format is above `latest`.
 */
export function checkFormat(location: string, record: unknown, latest: number): boolean {
  if (typeof record !== 'object' || record === null) return false;
  const format = 'format' in record ? record.format : 1;
  if (typeof format !== 'number' || !Number.isInteger(format) || format < 1) return false;
  if (format <= latest) return true;
  throw new LispingError(
    'LISPING_E_LATER_FORMAT',
    `A later release of Lisping wrote ${location}: it has format ${format}, and this release reads up to format ${latest}`,
  );
}
