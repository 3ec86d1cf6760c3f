// Stops a client at every one of its writes in turn. retries.long.test.ts tries a random sample of
// these cases.
import { test } from 'vitest';
import {
  checkRetry,
  checkTermination,
  countWrites,
  SCENARIOS,
  useScenarios,
} from './support/scenarios.ts';

const prepare = useScenarios();

test.each(SCENARIOS)(
  '%s, %s: the same command completes the run',
  { timeout: 1_800_000 },
  async (...scenario) => {
    const writes = await countWrites(await prepare(scenario));
    for (let write = 0; write < writes; write++) {
      for (const check of [checkRetry, checkTermination]) {
        await check(await prepare(scenario), write).catch((cause: unknown) => {
          throw new Error(`${check.name} failed at write ${write} of ${writes}`, { cause });
        });
      }
    }
  },
);
