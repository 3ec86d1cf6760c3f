import type { Report } from '@lisping/sim/report';
import { expect, test } from 'vitest';
import { hideSecrets } from './hide-secrets.ts';

const ENV = { TOKEN: 'hunter2 "x"', STATE: 'failed', LEVEL: '1', TZ: 'Europe/Oslo' };

function reportWith(message: string): Report {
  const failure = { code: '', message, hint: '' };
  const lists = { facts: [], warnings: [], checks: [], graph: [], runs: [] };
  return { version: '', job: '', verdict: 'failed', command: '', failure, ...lists };
}

test.each([
  ['Bad hunter2 "x".', 'Bad $TOKEN.'],
  [JSON.stringify([ENV.TOKEN]), '["$TOKEN"]'],
  [`?key=${encodeURIComponent(ENV.TOKEN)}`, '?key=$TOKEN'],
  ['Bad hunte…', 'Bad $TOKEN…'],
  ['1 hunter in Europe/Oslo', '1 hunter in Europe/Oslo'],
])('%s becomes %s', (message, expected) => {
  expect(hideSecrets(reportWith(message), ENV)).toEqual(reportWith(expected));
});
