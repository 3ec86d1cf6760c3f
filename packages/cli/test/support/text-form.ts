// Every error case is checked as JSON. One function renders all errors as text, so a quarter of them also check that.
import { RUNS_ALL_CASES } from '@lisping/test-support/cases';

export function checksTextForm(index: number): boolean {
  return RUNS_ALL_CASES || index % 4 === 0;
}
