// When the client polls, retries, resubmits or gives up, against a ResourceManager with scripted
// answers.
import { LispingError } from '@lisping/core';
import { HttpError } from '@lisping/storage/http';
import { beforeEach, describe, expect, test } from 'vitest';
import { skipSleeps } from '../../../test/support/stub-server.ts';
import {
  createResourceManager,
  type Application,
  type ResourceManager,
} from '../../yarn/resource-manager.ts';
import { killWithRetry, rejectedError, waitUntilAccepted, waitUntilEnded } from './poll.ts';
import { submitApplication } from './submit-application.ts';

const networkError = (code: string, hasConnected: boolean): LispingError =>
  new LispingError('LISPING_E_NETWORK', code, {
    cause: new HttpError(new Error(code), hasConnected),
  });
const REFUSED = networkError('ECONNREFUSED', false);
const RESET = networkError('ECONNRESET', true);
const BAD_GATEWAY = new LispingError('LISPING_E_YARN', 'HTTP 502');

let delays: readonly number[];
beforeEach(() => {
  delays = skipSleeps();
});
const secondsSlept = (): number => delays.reduce((sum, ms) => sum + ms, 0) / 1000;

/** Returns a function that returns or throws each answer in turn, and then repeats the last. */
function scripted<T>(...answers: (T | Error)[]): () => Promise<T> {
  let calls = 0;
  return async () => {
    // The index is in range.
    const answer = answers[Math.min(calls++, answers.length - 1)] as T | Error;
    if (answer instanceof Error) throw answer;
    return answer;
  };
}

function states(...answers: (Application['state'] | null | Error)[]): Partial<ResourceManager> {
  const rest = { finalStatus: 'UNDEFINED', diagnostics: '', queue: '' } as const;
  const statuses = answers.map((state) => (typeof state === 'string' ? { state, ...rest } : state));
  return { application: scripted(...statuses) };
}

/** No server has the URL, so a request for the job's progress fails. */
function track(methods: Partial<ResourceManager>) {
  const real = createResourceManager({ resourceManager: 'invalid', user: 'ann' });
  return {
    resourceManager: { ...real, ...methods },
    history: { readEnding: async () => null },
    application: 'application_1_1',
    onProgress() {},
    onNote() {},
  };
}

describe('the wait for acceptance', () => {
  test.each(['ACCEPTED', 'RUNNING', 'FINISHED', 'FAILED', 'KILLED'] as const)(
    'ends at %s, and not before',
    async (state) => {
      const tracked = track(states(null, 'NEW', 'NEW_SAVING', 'SUBMITTED', state, new Error()));
      expect(await waitUntilAccepted(tracked)).toMatchObject({ state });
    },
  );

  test('gives up after 30 s without a record', async () => {
    expect(await waitUntilAccepted(track(states(null)))).toBeNull();
    expect(secondsSlept()).toBeCloseTo(30, -0.5);
  });
});

describe('the wait for the end', () => {
  test.each(['FINISHED', 'FAILED', 'KILLED'] as const)(
    'outlasts an outage and a missing application master, and ends at %s',
    async (state) => {
      const tracked = track(
        states('ACCEPTED', REFUSED, BAD_GATEWAY, 'RUNNING', state, new Error()),
      );
      expect(await waitUntilEnded(tracked)).toMatchObject({ state });
    },
  );

  test('reports each entry into the queue and each start, even without an answer from the master', async () => {
    const tracked = track(
      states('ACCEPTED', 'ACCEPTED', 'RUNNING', 'RUNNING', 'ACCEPTED', 'FAILED'),
    );
    const reported: boolean[] = [];
    await waitUntilEnded({ ...tracked, onQueueState: (isQueued) => reported.push(isQueued) });
    expect(reported).toEqual([true, false, true]);
  });

  test('times each wait in the queue on its own', async () => {
    const fortySeconds = Array.from({ length: 133 }, () => 'ACCEPTED' as const);
    const tracked = track(states(...fortySeconds, 'RUNNING', ...fortySeconds, 'FINISHED'));
    const notes: string[] = [];
    await waitUntilEnded({ ...tracked, onNote: (text) => notes.push(text) });
    expect(notes).toEqual([]);
  });

  test('backs off for two minutes, and then says that the job may be running', async () => {
    await expect(waitUntilEnded(track(states(REFUSED)))).rejects.toMatchObject({
      code: 'LISPING_E_NETWORK',
      message: expect.stringContaining('application_1_1, which may still be running'),
    });
    expect(delays.slice(0, 7)).toEqual([300, 600, 1200, 2400, 4800, 9600, 10_000]);
    expect(Math.floor(secondsSlept() / 10)).toBe(12);
  });

  test('says to get a new ticket, and not to wait, if the ticket expires', async () => {
    const expired = new LispingError('LISPING_E_KERBEROS', 'Expired', { hint: 'Run `kinit`.' });
    await expect(waitUntilEnded(track(states('RUNNING', expired)))).rejects.toMatchObject({
      code: 'LISPING_E_KERBEROS',
      message: 'Lost contact with application_1_1, which may still be running. Expired',
      hint: 'Run `kinit`.',
    });
  });

  test.each([
    ['has no record', null],
    ['a bug', new TypeError('a bug')],
    ['Stopped', new LispingError('LISPING_E_INTERRUPTED', 'Stopped')],
  ])('fails at once: %s', async (message, answer) => {
    await expect(waitUntilEnded(track(states(answer, 'FINISHED')))).rejects.toThrow(message);
  });
});

describe('a kill', () => {
  test('is repeated until the application has ended', async () => {
    await killWithRetry(
      track({ kill: scripted<boolean>(REFUSED, false, true, new Error()) }),
      () => false,
    );
    expect(delays).toHaveLength(2);
  });

  test('is not sent if the caller has seen the end', async () => {
    await expect(
      killWithRetry(track({ kill: scripted<boolean>(new Error()) }), () => true),
    ).resolves.toBeUndefined();
  });

  test('ends after 15 s, and fails only if its last request has failed', async () => {
    await killWithRetry(track({ kill: scripted<boolean>(REFUSED, false) }), () => false);
    expect(secondsSlept()).toBeCloseTo(15, 0);
    const failing = track({ kill: scripted(false, REFUSED) });
    await expect(killWithRetry(failing, () => false)).rejects.toBe(REFUSED);
  });
});

describe('a submission', () => {
  const OPTIONS = { isRecoverable: true, isKilled: () => false, async onReceived() {} };

  test.each([
    ['a reset', RESET],
    ['an error of a gateway', BAD_GATEWAY],
  ])('may have arrived after %s, so the client looks for the application', async (_, error) => {
    const submit = scripted<null>(error);
    const late = track({ submit, ...states(null, null, 'ACCEPTED') });
    expect(await submitApplication(late, {}, OPTIONS)).toMatchObject({ state: 'ACCEPTED' });
    expect(await submitApplication(track({ submit, ...states(null) }), {}, OPTIONS)).toBe(error);
    const unreachable = track({ submit, ...states(REFUSED) });
    await expect(submitApplication(unreachable, {}, OPTIONS)).rejects.toThrow(
      'may still be running',
    );
  });

  test.each([
    ['the connection is refused', scripted<null>(REFUSED), REFUSED],
    ['YARN rejects it', async () => BAD_GATEWAY, BAD_GATEWAY],
  ])('has not arrived if %s', async (_, submit, error) => {
    const onReceived = () => expect.unreachable();
    const tracked = track({ submit, ...states('ACCEPTED') });
    expect(await submitApplication(tracked, {}, { ...OPTIONS, onReceived })).toBe(error);
  });

  test.each([
    [3, 'each is lost in a failover', true, {}],
    [1, 'there is no failover', false, {}],
    [1, 'the user has killed it', true, { isKilled: () => true }],
    [1, 'YARN does not recover applications', true, { isRecoverable: false }],
  ])('that YARN does not know is sent %i times if %s', async (count, _, failsOver, options) => {
    const service = { name: '', url: 'http://rm', user: 'ann' };
    let sends = 0;
    const submit = async (): Promise<null> => {
      sends++;
      if (failsOver) service.url = `http://rm${sends}`;
      return null;
    };
    const tracked = track({ service, submit, ...states(null) });
    const outcome = await submitApplication(tracked, {}, { ...OPTIONS, ...options });
    expect(outcome).toMatchObject({ message: expect.stringContaining('has no record of it') });
    expect(sends).toBe(count);
  });
});

test('a rejection for a token that YARN cannot renew names the principal', () => {
  expect(rejectedError('a', 'Failed to\nrenew token').hint).toContain('resourcemanager.principal');
  expect(rejectedError('a', ' ').message).toBe('YARN rejected a');
});
