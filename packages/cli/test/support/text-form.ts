// Selects a quarter of the error cases for a check of their text form. Only CI rotates them.
import { subsetOfCommit } from '@lisping/test-support/rotation';

const SUBSETS = 4;
const subset = process.env['CI'] === 'true' ? subsetOfCommit(SUBSETS) : 0;

export function checksTextForm(index: number): boolean {
  return index % SUBSETS === subset;
}
