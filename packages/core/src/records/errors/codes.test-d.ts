// ERRORS has no type annotation, so that its keys form a union type. This checks its entries.
import { ERRORS, type ErrorEntry } from './codes.ts';

export const checked: Readonly<Record<`LISPING_E_${string}`, ErrorEntry>> = ERRORS;
