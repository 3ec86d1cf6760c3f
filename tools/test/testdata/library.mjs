// Tests that package.long.test.ts runs with a user's vitest, against the installed tarball.
import { fromRows, job, LispingError, run } from 'lisping';
import * as jobApi from 'lisping/job';
import { simulateMachines } from 'lisping/sim';
import { matchers } from 'lisping/testing';
import * as vitestApi from 'lisping/vitest';
import { expect, test } from 'vitest';

/** Matches a position in this file. */
const HERE = String.raw`library\.test\.mjs:\d+:\d+`;

function fail() {
  throw new Error('mine');
}

function failureOf(machine) {
  return simulateMachines({ nodes: { a: machine }, seed: 'a', duration: 1000 }).failure.detail;
}

test('the entry points export the same objects', () => {
  expect(jobApi.job).toBe(job);
  expect(vitestApi.matchers).toBe(matchers);
});

test('the entry points throw the same class of error', async () => {
  const nodes = { a: () => ({ effects: [] }) };
  expect(() => simulateMachines({ nodes, seed: 'a', unknown: true })).toThrow(LispingError);
  await expect(expect(fromRows([1])).toPassCheck({ unknown: true })).rejects.toThrow(LispingError);
});

test("run() locates an error in the user's file", async () => {
  const error = await run(fromRows([1]).map(fail)).catch((thrown) => thrown);
  expect(error.code).toBe('LISPING_E_JOB_THREW');
  // The error's stack is that of the call of map(). Its cause is the user's own error.
  expect(error.stack).toMatch(new RegExp(`at Dataset\\.map .*\n +at .*${HERE}`));
  expect(error.cause.stack).toMatch(new RegExp(`^Error: mine\n +at fail .*${HERE}`));
});

test("the simulator locates an error in the user's machine", () => {
  expect(failureOf(() => ({ effects: [], start: fail }))).toMatch(new RegExp(`^a: mine \\(${HERE}\\)$`));
});

test('an error that the simulator throws has no location', () => {
  expect(failureOf(() => undefined)).toBe('a: The factory must return an object with an "effects" array');
});
