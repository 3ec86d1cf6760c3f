// A usage error exits with 2. It names the flag, the value and what is allowed, or suggests the
// nearest known name.
import { describe, expect, it } from 'vitest';
import { parseJson, useSandbox } from '../support/lisping.ts';

const sandbox = useSandbox({
  'faults.json': '[]',
  'broken.json': '[{',
  'odd.json': '[{"kind":"crsh"}]',
});

const CASES: readonly (readonly [args: string, message: RegExp, hint?: RegExp])[] = [
  ['sim --replicas 0', /Invalid value "0" for --replicas: expected an integer from 1 to/],
  ['sim --replicas -1', /Invalid value "-1" for --replicas/],
  ['sim --replicas 1.5', /Invalid value "1\.5" for --replicas/],
  ['sim --replicas=', /Invalid value "" for --replicas/],
  ['sim --fail-rate 2', /Invalid value "2" for --fail-rate: expected a number from 0 to 1/],
  ['sim --fail-rate -0.1', /Invalid value "-0\.1" for --fail-rate/],
  ['sim --fail-rate 0x1', /Invalid value "0x1" for --fail-rate/],
  ['sim --reduces -1', /Invalid value "-1" for --reduces/],
  ['sim --schedules 0', /Invalid value "0" for --schedules/],
  ['sim --split-bytes 64XB', /Invalid value "64XB" for --split-bytes: expected a positive size/],
  ['sim --input=', /Invalid value "" for --input/],
  ['sim --param limit', /Invalid value "limit" for --param: expected NAME=VALUE/],
  ['sim --param a=1 --param a=2', /Duplicate --param "a"/, /only once/],
  ['sim --seed', /--seed expects a value/],
  ['sim --seed 1 --seed 2', /--seed can only be specified once/],
  ['sim --keep-going=yes', /--keep-going does not take a value/, /Pass --keep-going alone/],
  ['sim --replica 3', /Unknown flag --replica for "lisping sim"/, /Did you mean "--replicas"\?/],
  ['run --out there', /Unknown flag --out for "lisping run"/, /Did you mean "--output"\?/],
  ['submit -D a=b', /Unknown flag -D for/, /--property NAME=VALUE/],
  ['submit -Da=b', /Unknown flag -D for/, /--property NAME=VALUE/],
  ['sim --failrate=1', /Unknown flag --failrate for/, /Did you mean "--fail-rate"\?/],
  ['sim a.ts b.ts', /Unexpected argument "b\.ts"/],
  [
    'run job.ts --input a.txt b.txt --output o',
    /Unexpected argument "b\.txt"/,
    /quote the pattern/,
  ],
  [
    'sim --faults faults.json --fail-rate 0.1',
    /--fail-rate cannot be used with --faults/,
    /Remove one/,
  ],
  ['run --input a --output b', /Missing required argument PROGRAM/],
  ['replay', /Missing required argument ID/],
  ['smi job.ts', /Unknown command "smi"/, /Did you mean "sim"\?/],
  ['simulate job.ts', /Unknown command "simulate"/, /Did you mean "sim"\?/],
  ['help rnu', /Unknown command "rnu"/, /Did you mean "run"\?/],
  ['hdfs lss /', /Unknown command "hdfs lss"/, /Did you mean "ls"\?/],
  ['hdfs --recursive rm x', /Missing subcommand after "lisping hdfs"/, /cat, get, ls/],
  ['hdfs ls / --recursive', /Unknown flag --recursive for "lisping hdfs ls"/],
  ['submit job.ts --output /o --via ssh', /--via=ssh to be one of: http, cli/],
  ['submit job.ts --output /o --resource-manager rm', /"rm" for --resource-manager: expected http/],
  ['--hlep', /Unknown flag --hlep/, /Did you mean "--help"\?/],
];

describe('usage errors', () => {
  it.for(CASES)('%s', async ([line, message, hint = /lisping/]) => {
    const asJson = await sandbox.lisping(...line.split(' '), '--json');
    expect(asJson).toMatchObject({ code: 2, stderr: '' });
    expect(parseJson(asJson)).toMatchObject({
      error: {
        code: 'LISPING_E_USAGE',
        message: expect.stringMatching(message),
        hint: expect.stringMatching(hint),
      },
    });
  });

  // One function renders all errors as text, but a flag and a command fail in different places.
  it.each<[string, RegExp]>([
    ['sim --replica 3', /Unknown flag --replica .*Did you mean "--replicas"/],
    ['smi job.ts', /Unknown command "smi".*Did you mean "sim"/],
  ])('%s, as text', async (line, expected) => {
    const result = await sandbox.lisping(...line.split(' '));
    expect(result).toMatchObject({ code: 2, stdout: '' });
    expect(result.stderr.replaceAll(/\s+/g, ' ')).toMatch(expected);
  });

  it.each([
    ['nowhere.json', /Cannot read the faults file nowhere\.json \(ENOENT\)/],
    ['broken.json', /Invalid JSON .*broken\.json/],
    ['odd.json', /unknown kind "crsh". Did you mean "crash"/],
  ])('--faults %s', async (file, message) => {
    const result = await sandbox.lisping('sim', '--faults', file, '--json');
    expect(result.code).toBe(2);
    expect(parseJson(result)).toMatchObject({
      error: { code: 'LISPING_E_FAULTS_FILE', message: expect.stringMatching(message) },
    });
  });
});
