// The entry point `lisping/vitest`. Importing it adds Lisping's matchers to vitest's `expect`.
/// <reference types="node" preserve="true" />
import { expect } from 'vitest';
import { matchers } from './api/matchers.ts';

expect.extend(matchers);

export { matchers };
