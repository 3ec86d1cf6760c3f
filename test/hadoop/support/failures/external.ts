// Failures from outside the job: interruption, an external kill, and a lost connection to YARN.
import { ONE_ATTEMPT, type FailureCase } from './failure-case.ts';
import { waitForState, type Fixture } from './fixture.ts';
import { startHttpProxy, startTcpProxy } from './stub-servers.ts';

/** A map that runs long enough for the test to intervene. */
const SLOW = `map(line, emit) {\n    const until = Date.now() + 20_000;\n    while (Date.now() < until);\n    emit(line, 1);\n  },`;

/** Sends Ctrl-C once the job is running. */
const interrupt: FailureCase['during'] = async (fixture, { application, process }) => {
  await waitForState(fixture, application, 'RUNNING');
  process.kill('SIGINT');
};

/** The error for a job that may still be running but can no longer be monitored. */
const CONNECTION_LOST: FailureCase['expected'] = {
  exit: 4,
  error: { code: 'LISPING_E_NETWORK' },
  message: /Lost contact with application_\w+, which may still be running/,
  hint: /repeat the command/,
};

export const EXTERNAL_FAILURES: readonly FailureCase[] = [
  {
    name: 'the user interrupts the job',
    body: SLOW,
    flags: ONE_ATTEMPT,
    during: interrupt,
    expected: {
      exit: 130,
      error: { code: 'LISPING_E_INTERRUPTED' },
      message: /and killed application_/,
      hint: /partial output was deleted/,
    },
  },
  {
    name: 'the user interrupts the job while YARN is busy',
    body: SLOW,
    flags: ONE_ATTEMPT,
    before: async (fixture) => {
      let kills = 0;
      const resourceManager = await startHttpProxy(fixture, ({ method }) =>
        method === 'PUT' && kills++ < 2 ? 'busy' : 'forward',
      );
      return { resourceManager };
    },
    during: interrupt,
    expected: {
      exit: 130,
      error: { code: 'LISPING_E_INTERRUPTED' },
      message: /and killed application_/,
    },
  },
  {
    name: 'the job succeeds although the response to its submission is lost',
    before: async (fixture) => ({
      resourceManager: await startHttpProxy(fixture, ({ method, url }) =>
        method === 'POST' && SUBMIT_REQUEST.test(url) ? 'drop-response' : 'forward',
      ),
    }),
    expected: { exit: 0 },
    output: 'complete',
  },
  {
    name: 'another client kills the job',
    body: SLOW,
    flags: ONE_ATTEMPT,
    during: async (fixture, { application }) => {
      await waitForState(fixture, application, 'RUNNING');
      const { cluster, user } = fixture;
      const url = `${cluster.resourceManager}/ws/v1/cluster/apps/${application}/state?user.name=${user}`;
      const headers = { 'Content-Type': 'application/json' };
      await fetch(url, { method: 'PUT', headers, body: '{"state":"KILLED"}' });
    },
    expected: {
      exit: 4,
      error: { code: 'LISPING_E_YARN' },
      message: /application_\w+ was killed: .*killed by user lisping-/,
      hint: /job itself did not fail/,
    },
  },
  {
    name: 'the ResourceManager becomes unreachable while the job runs',
    flags: ONE_ATTEMPT,
    before: async (fixture) => {
      const { address, close } = await startTcpProxy(fixture);
      closing.set(fixture, close);
      return { resourceManager: address };
    },
    during: async (fixture) => {
      closing.get(fixture)?.();
      await Promise.resolve();
    },
    after: async (fixture, { application }) => await waitForState(fixture, application, 'FINISHED'),
    expected: CONNECTION_LOST,
    output: 'uncommitted',
  },
  {
    name: 'the ResourceManager becomes unreachable right after the submission',
    flags: ONE_ATTEMPT,
    before: async (fixture) => {
      const { address } = await startTcpProxy(fixture, true);
      return { resourceManager: address };
    },
    during: async () => await Promise.resolve(),
    after: async (fixture, { application }) => await waitForState(fixture, application, 'FINISHED'),
    expected: CONNECTION_LOST,
    output: 'uncommitted',
  },
];

/** Matches the URL that submits an application, but not the one that allocates an ID. */
const SUBMIT_REQUEST = /\/apps(\?|$)/;

/** The function that closes each fixture's proxy to the ResourceManager. */
const closing = new WeakMap<Fixture, () => void>();
