import { expect, test } from 'vitest';
import { jobEnvironment } from './environment.ts';

test.each(['Europe/Atlantis', '+01:00', ''])('rejects the time zone "%s"', (TZ) => {
  expect(() => jobEnvironment({ TZ }, {})).toThrow('Unknown time zone');
});
