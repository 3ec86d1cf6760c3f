// Runs one failure case: creates a fixture, submits the job, intervenes, and checks the result.
import { expect } from 'vitest';
import type { HadoopCluster } from '../../../support/hadoop/index.ts';
import { parseJson, createSandbox, type ProcessResult } from '../../../support/lisping.ts';
import { FAILURE_CASES } from './catalog.ts';
import { expectError, type FailureCase } from './failure-case.ts';
import { waitForApplication, createFixture, type Fixture } from './fixture.ts';

export interface CaseResult {
  readonly exit: number | null;
  /** The output of `--json`. */
  readonly json: Readonly<Record<string, unknown>>;
  /** The file names in the output directory, or null if it does not exist. */
  readonly output: readonly string[] | null;
  /** The file names left in the user's staging directory. */
  readonly staging: readonly string[];
}

/** Each case has its own user, so cases can run concurrently. */
export async function runCase(
  cluster: HadoopCluster,
  failureCase: FailureCase,
): Promise<CaseResult> {
  const user = `lisping-${process.pid}-${FAILURE_CASES.indexOf(failureCase)}`;
  const sandbox = createSandbox({ 'job.ts': jobSource(failureCase) });
  const fixture = await createFixture(cluster, user, failureCase.text);
  try {
    const { input, output, resourceManager, flags, environment } = {
      input: fixture.input,
      output: fixture.output,
      resourceManager: cluster.resourceManager,
      flags: [],
      environment: {},
      ...(await failureCase.before?.(fixture)),
    };
    const paths = ['submit', 'job.ts', '--input', input, '--output', output];
    const site = ['--resource-manager', resourceManager, '--via', 'http', '--json'];
    const started = sandbox.startWithEnv(
      { HADOOP_USER_NAME: user, ...environment },
      ...paths,
      ...site,
      ...(failureCase.flags ?? []),
      ...flags,
    );
    const { during, after } = failureCase;
    if (during === undefined) return await collectResult(fixture, output, await started.result);
    const running = { application: await waitForApplication(fixture), process: started.process };
    await during(fixture, running);
    const result = await started.result;
    await after?.(fixture, running);
    return await collectResult(fixture, output, result);
  } finally {
    await fixture.cleanup();
    sandbox.remove();
  }
}

export function expectOutcome(failureCase: FailureCase, actual: CaseResult): void {
  const { expected, output = 'none' } = failureCase;
  const { error, application } = actual.json;
  expectError(failureCase, error);
  expect(actual.exit).toBe(expected.exit);
  if (expected.beforeSubmission === true) expect(application).toBeUndefined();
  else if (expected.error !== undefined) expect(application).toMatch(/^application_/);
  switch (output) {
    case 'none':
    case 'uncommitted':
      expect(actual.output).toBeNull();
      break;
    case 'complete':
      expect(actual.output).toContain('_SUCCESS');
      break;
    case 'foreign':
      expect(actual.output).not.toBeNull();
  }
  // A client that has lost its job leaves the history file for a resumed run.
  expect(actual.staging).toHaveLength(output === 'uncommitted' ? 1 : 0);
}

async function collectResult(
  { hdfs, staging }: Fixture,
  output: string,
  result: ProcessResult,
): Promise<CaseResult> {
  const names = async (path: string): Promise<string[] | null> => {
    const entries = await hdfs.list(path).catch(() => null);
    return entries?.map((each) => each.path.slice(each.path.lastIndexOf('/') + 1)) ?? null;
  };
  return {
    exit: result.code,
    json: parseJson(result),
    output: await names(output),
    staging: (await names(staging)) ?? [],
  };
}

const DEFAULT_FUNCTIONS = {
  map: `map: (line, emit) => line.split(' ').forEach((word) => emit(word, 1)),`,
  reduce: `reduce: (word, values, emit) => emit(word, [...values].length),`,
};

function jobSource({ name, firstPass, head = '', body = '' }: FailureCase): string {
  const rest = (['map', 'reduce'] as const)
    .filter((each) => !new RegExp(`\\b${each}(\\(|:)`).test(body))
    .map((each) => DEFAULT_FUNCTIONS[each]);
  const [opening, end] =
    firstPass === undefined ? ['', '});'] : [`pipeline([job({ ${firstPass} }), `, '})]);'];
  const lines = [
    `import { bytes, csv, job, jsonLines, pipeline, sum } from 'lisping';`,
    head,
    `export default ${opening}job({ name: '${name}',`,
    `  ${body}`,
    ...rest.map((each) => `  ${each}`),
    end,
  ];
  return `${lines.join('\n')}\n`;
}
