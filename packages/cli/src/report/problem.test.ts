import { expect, test } from 'vitest';
import type { Failure } from '../render/diagnostics/failure.ts';
import { reportedProblem } from './problem.ts';

const FAILURE: Failure = { verdict: 'FAILED', code: 'LISPING_E_JOB_THREW', message: 'It threw' };

/** Reports a failure whose smallest input is `lines`, which follow a header in their file. */
function report(lines: readonly string[], failure: Partial<Failure> = {}) {
  const bytes = new TextEncoder().encode(['header', ...lines].join('\n'));
  const input = { records: lines.map((text) => ({ file: 'a.csv', text })), count: lines.length };
  return reportedProblem({ ...FAILURE, input, ...failure }, [{ path: 'a.csv', bytes }]);
}

test('shows a long record whole', () => {
  const lines = ['a', 'b'].map((letter) => `${letter.repeat(500)},950`);
  expect(report(lines).input?.records).toEqual([
    { position: 'a.csv:2', text: lines[0] },
    { position: 'a.csv:3', text: lines[1] },
  ]);
});

test('shortens two huge records so that their difference remains', () => {
  const { input } = report(['early', 'later'].map((end) => `${'x'.repeat(5000)} ${end}`));
  expect(input?.records.map(({ text }) => text)).toEqual([
    expect.stringMatching(/^x{1,99}…x{1,99} early$/),
    expect.stringMatching(/^x{1,99}…x{1,99} later$/),
  ]);
});

test('gives the line of the record that threw, also if the failure needs other records', () => {
  const record = { kind: 'record', input: 'a.csv', offset: 9, text: 'b' } as const;
  expect(report(['a', 'b'], { record }).facts).toEqual([['Record', 'a.csv:3: "b"']]);
});
