// `lisping sim --exhaustive`: its counts, its flag conflicts, and replaying its schedules.
import { exhaustiveVariants } from '@lisping/sim';
import { afterAll, describe, expect, it } from 'vitest';
import { parseJson, createSandbox, type Sandbox } from '../support/lisping.ts';
import { encodeReplayId } from '@lisping/testing';

const sandbox: Sandbox = createSandbox({});
afterAll(() => sandbox.remove());

/** The replay record of an exhaustive-search schedule, with placeholder hashes. */
const FOUND = {
  fingerprint: '0'.repeat(16),
  job: null,
  inputs: [],
  replicas: 2,
  reduces: null,
  splitBytes: null,
  parameters: {},
  memo: false,
  seed: 'exhaustive',
  traceHash: '0'.repeat(16),
};

describe('lisping sim --exhaustive', () => {
  it('reports how many schedules passed', async () => {
    const result = await sandbox.lisping('sim', '--exhaustive', '--max-faults', '0', '--quiet');
    expect(result.stdout).toContain('1 primary · 2 replicas · 2 maps · 1 reduce');
    const text = `No violation in ${exhaustiveVariants().length} schedules`;
    expect(result.stdout).toContain(text);
    expect(result.code).toBe(0);
  });

  // The search with faults is tested in sim/src/search/exhaustive.
  it('reports the counts per variant as JSON', async () => {
    const json = parseJson(
      await sandbox.lisping('sim', '--exhaustive', '--max-faults', '0', '--json'),
    );
    expect(json).toMatchObject({ exhaustive: true, verdict: 'passed', maxFaults: 0 });
    expect(json['schedules']).toBe(exhaustiveVariants().length);
    expect(json['variants']).toMatchObject(
      exhaustiveVariants().map(({ name: variant }) => ({ variant })),
    );
  });

  it.each([
    [['--exhaustive', '--replicas', '50'], /--replicas cannot be used with --exhaustive/],
    [['--exhaustive', '--keep-going'], /--keep-going cannot be used with --exhaustive/],
    [['--exhaustive', 'job.ts'], /JOB cannot be used with --exhaustive/],
    [['--exhaustive', '--max-faults', '3'], /--max-faults: expected an integer from 0 to 2/],
    [['--max-faults', '1'], /--max-faults requires --exhaustive/],
  ])('rejects %j', async (args, message) => {
    const result = await sandbox.lisping('sim', ...args, '--json');
    expect(result.code).toBe(2);
    expect(parseJson(result)).toMatchObject({ error: { code: 'LISPING_E_USAGE' } });
    expect(JSON.stringify(parseJson(result))).toMatch(message);
  });

  it('replays a schedule on its cluster variant', async () => {
    const faults = [{ at: 60_000, kind: 'crash', target: 'replica-0', disk: 'wiped', until: null }];
    const id = encodeReplayId({
      ...FOUND,
      variant: 'nondeterministic',
      generator: { kind: 'list', faults },
    });
    const json = parseJson(await sandbox.lisping('replay', id, '--anyway', '--json'));
    expect(json).toMatchObject({
      job: 'nondeterministic-count',
      verdict: 'passed',
      faults: { crash: 1 },
    });
    expect(json['events']).toBeLessThan(1000);
    const other = encodeReplayId({ ...FOUND, variant: 'odd', generator: { kind: 'list', faults } });
    const refused = parseJson(await sandbox.lisping('replay', other, '--anyway', '--json'));
    expect(refused).toMatchObject({ error: { code: 'LISPING_E_REPLAY_FORMAT' } });
  });
});
