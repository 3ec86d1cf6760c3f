// `lisping sim --workers` with many threads, with a job that fails, and with helpers that exit.
import { test } from 'vitest';
import { expectSameResult } from './support/sim-workers.ts';

test.each([
  ['passed', {}, [7]],
  ['failed', { FAIL: 'yes' }, [3]],
  ['passed', { EXIT: 'yes' }, [3]],
])('one and several workers agree that a pipeline %s with %j', expectSameResult);
