// How a primary opens the journal, notices its successor, and takes over its predecessor's work.
// After every call, the driver also asserts that the journal rebuilds the primary's state.
import { describe, expect, test } from 'vitest';
import { epoch, type JournalEntry, type Outcome } from '../../../src/protocol/index.ts';
import { attempt, EPOCH, ERROR, FAILED, nameOf, TIMING } from '../support/fixtures.ts';
import { mapped, PrimaryDriver, stored, summary } from '../support/primary-driver.ts';

const { expiryTimeout, attemptsPerTask, maxStoreDelay, tickInterval } = TIMING;
const NEXT_EPOCH = epoch(EPOCH + 1);

/**
 * Returns a journal file that has a checkpoint of several entries, and then every kind of entry.
 */
function richHistory(): readonly JournalEntry[] {
  const driver = new PrimaryDriver({ A: 1, B: 1 }, { checkpointEntries: 1_000 });
  driver.submit('a', 1, 2);
  driver.restart();
  driver.join('A');
  driver.advance(expiryTimeout);
  driver.report('A', 'map-0/4.0', FAILED);
  driver.report('A', 'map-0/4.1', { kind: 'process-lost', record: 0 });
  driver.finish('A', 'map-0/4.2');
  driver.rejoin('A');
  driver.report('A', 'map-0/4.3', mapped(0, 2, 1));
  for (let part = 0; part < 2; part++) {
    const { attempt: reduce } = driver.last('assign');
    driver.report('A', nameOf(reduce), stored(reduce.task, [2]));
  }
  driver.cancel('b');
  driver.advance(maxStoreDelay);
  return driver.journal.history();
}

describe('the journal', () => {
  test('opens if it is cut at any length, except inside its checkpoint', () => {
    const history = richHistory();
    expect(new Set(history.map(({ kind }) => kind)).size).toBe(12);
    for (let length = 0; length <= history.length; length++) {
      const driver = new PrimaryDriver();
      driver.join('A');
      driver.join('B');
      driver.journal.replace(EPOCH, history.slice(0, length));
      const isCorrupt = driver.restart().includes('step down: journal-corrupt');
      // The checkpoint consists of its header, two replicas and a job.
      expect(isCorrupt, `${length} entries`).toBe(length > 0 && length < 4);
      expect(driver.primary.epoch).toBe(isCorrupt ? 0 : NEXT_EPOCH);
    }
  });

  test('is read from the newest file that is not empty, and older files are deleted', () => {
    const driver = new PrimaryDriver();
    const older = driver.journal.history();
    driver.cancel('a');
    driver.journal.replace(epoch(10), driver.journal.history());
    driver.journal.replace(epoch(9), older);
    driver.journal.create(epoch(11));
    driver.restart();
    expect(driver.jobStatus().status).toBe('cancelled');
    expect(driver.journal.epochs()).toEqual([12]);
  });

  test.each(['journal-list', 'journal-create', 'journal-read', 'journal-checkpoint'] as const)(
    'stays closed if a %s fails',
    (kind) => {
      const driver = new PrimaryDriver();
      driver.results.set(kind, { kind: 'journal-failed' });
      expect(driver.restart()).toEqual(['step down: journal-failed']);
      expect(driver.cancel('a')).toEqual([]);
      expect(driver.journal.epochs()).toContain(EPOCH);
    },
  );

  test('ends the primary, which does not act on the entry, if a write fails', () => {
    const driver = new PrimaryDriver();
    driver.results.set('journal-write', { kind: 'journal-written', ok: false });
    expect(driver.cancel('a')).toEqual(['journal job-rejected', 'step down: journal-failed']);
  });

  test.each(['exists', 'unknown'] as const)(
    'skips an epoch whose marker %s, and reads its file',
    (created) => {
      const driver = new PrimaryDriver();
      const empty = driver.journal.history();
      driver.cancel('a');
      // Another primary has written the next epoch's file since the list was taken.
      driver.journal.replace(NEXT_EPOCH, driver.journal.history());
      driver.journal.replace(EPOCH, empty);
      driver.results.set('journal-list', { kind: 'journal-list', epochs: [EPOCH] });
      driver.results.set('journal-create', { kind: 'journal-created', created });
      driver.restart();
      expect(driver.jobStatus()).toMatchObject({ epoch: NEXT_EPOCH + 1, status: 'cancelled' });
    },
  );

  test('is not replaced by an older file if it is corrupt', () => {
    const driver = new PrimaryDriver();
    driver.results.set('journal-read', { kind: 'journal-corrupt' });
    expect(driver.restart()).toEqual(['step down: journal-corrupt']);
  });

  test('is compacted after the configured number of entries', () => {
    const driver = new PrimaryDriver();
    for (let i = 1; i < TIMING.checkpointEntries; i++) driver.cancel(`j${i}`);
    expect(driver.journal.history()).toHaveLength(TIMING.checkpointEntries);
    driver.cancel('last');
    expect(driver.journal.history()).toHaveLength(1);
  });
});

describe('a superseded primary', () => {
  test('does not act on an entry that it has written', () => {
    const driver = new PrimaryDriver();
    driver.journal.create(NEXT_EPOCH);
    expect(driver.cancel('a')).toEqual(['journal job-rejected', 'step down: superseded']);
  });

  test('does not trust an epoch check that was answered before a pause', () => {
    const driver = new PrimaryDriver();
    driver.holding.add('journal-list');
    driver.cancel('a');
    driver.results.set('journal-list', { kind: 'journal-list', epochs: [EPOCH] });
    driver.journal.create(NEXT_EPOCH);
    driver.now += 2 * tickInterval + 1;
    expect(driver.release()).toEqual(['step down: superseded']);
  });

  test('notices its successor within an expiry timeout, even if it is idle', () => {
    const driver = new PrimaryDriver();
    driver.journal.create(NEXT_EPOCH);
    expect(driver.advance(expiryTimeout)).toEqual([]);
    expect(driver.advance(1)).toEqual(['step down: superseded']);
  });

  test.each(['make-output', 'delete-temporary'] as const)('repeats no %s after a pause', (kind) => {
    const driver = new PrimaryDriver();
    driver.storeResults.set(kind, 'unknown');
    driver.submit('a', 0, 0);
    driver.journal.create(NEXT_EPOCH);
    expect(driver.tick(2 * tickInterval + 1)).toEqual(['step down: superseded']);
  });

  test('does not take the next step in the store after a pause', () => {
    const driver = new PrimaryDriver();
    driver.holding.add('store');
    driver.submit('a', 0, 0);
    driver.journal.create(NEXT_EPOCH);
    driver.now += 2 * tickInterval + 1;
    expect([...driver.release(), ...driver.tick()]).toEqual(['step down: superseded']);
  });
});

describe('a successor', () => {
  /** The predecessor ran map 0 on A and map 1 on B. */
  function successor(before: (driver: PrimaryDriver) => unknown = () => {}): PrimaryDriver {
    const driver = new PrimaryDriver({ A: 1, B: 1 });
    driver.submit('a', 2, 1);
    before(driver);
    driver.restart();
    return driver;
  }
  const running = (...names: string[]) => ({ running: names.map(attempt) });

  test('schedules a recovered job once every replica has registered or expired', () => {
    const driver = successor();
    expect(driver.join('A')).toEqual(['registered A']);
    expect(driver.advance(expiryTimeout - 1)).toEqual([]);
    expect(driver.advance(1)).toEqual(['assign map-0/4.0 to A', 'journal replica-lost']);
  });

  test('waits for the replicas anew after a pause', () => {
    const driver = successor();
    expect(driver.tick(expiryTimeout)).toEqual([]);
    expect(driver.advance(expiryTimeout - 1)).toEqual([]);
    expect(driver.advance(1)).toContain('journal replica-lost');
  });

  test('schedules a new job at once', () => {
    const driver = successor();
    driver.join('A');
    expect(driver.submit('b', 1, 1)).toContain('assign b:map-0/4.0 to A');
  });

  test('adopts running attempts, and finished ones whose report is outstanding', () => {
    const driver = successor();
    driver.register('A', { outputs: [summary('map-0/3.0', 1)] });
    driver.register('B', running('map-1/3.0'));
    expect(driver.running()).toEqual(['map-1/3.0 on B']);
    expect(driver.finish('A', 'map-0/3.0')).toContain('accepted map-0/3.0');
    expect(driver.finish('B', 'map-1/3.0')).toContain('accepted map-1/3.0');
  });

  test.each<Outcome>([FAILED, { kind: 'process-lost', record: 0 }])(
    'does not adopt an attempt whose outcome $kind is journaled, but adopts its retry',
    (outcome) => {
      const driver = successor((old) => old.report('A', 'map-0/3.0', outcome));
      expect(driver.register('A', running('map-0/3.0', 'map-0/3.1'))).toEqual([
        'registered A',
        'kill map-0/3.0',
      ]);
    },
  );

  test.each<[string, (driver: PrimaryDriver) => unknown]>([
    ['revoked', (driver) => driver.rejoin('A')],
    [
      'rejected',
      (driver) => driver.report('A', 'map-0/3.0', { kind: 'aborted', reason: 'lease-expired' }),
    ],
  ])('does not adopt an attempt again that it has %s', (_, revoke) => {
    const driver = successor();
    driver.register('A', running('map-0/3.0'));
    revoke(driver);
    expect(driver.register('A', running('map-0/3.0', 'map-0/2.0'))).toEqual([
      'registered A',
      'kill map-0/3.0',
    ]);
  });

  test.each([
    ['of its own epoch', ['map-0/4.0']],
    ['of an unknown job', ['b:map-0/3.0']],
    ['of an unknown task', ['map-2/3.0']],
    ['that would be the third of its task', ['map-0/3.0', 'map-0/3.1', 'map-0/3.2']],
  ])('kills an attempt %s', (_, names) => {
    expect(successor().register('A', { slots: 3, ...running(...names) })).toEqual([
      'registered A',
      `kill ${names.at(-1)}`,
    ]);
  });

  test('kills a reduce first if the adopted attempts exceed the slots', () => {
    const snapshot = { slots: 2, ...running('map-0/3.0', 'reduce-0/3.0', 'map-1/3.0') };
    expect(successor().register('A', snapshot)).toEqual(['registered A', 'kill reduce-0/3.0']);
  });

  test('adopts an output only if it has the committed checksums, and then needs no attempt', () => {
    const driver = successor((old) => old.finish('A', 'map-0/3.0'));
    expect(driver.register('A', { outputs: [summary('map-0/3.0', 1, 1)] })).toContain(
      'kill map-0/3.0',
    );
    const snapshot = { outputs: [summary('map-0/3.1', 1)], ...running('map-0/3.2') };
    expect(driver.register('B', snapshot)).toEqual(['registered B', 'kill map-0/3.2']);
  });

  test('fails a job whose last allowed failure is journaled', () => {
    const driver = new PrimaryDriver({ A: 1 }, { checkpointEntries: 1_000 });
    driver.submit('a', 1, 1);
    for (let i = 0; i < attemptsPerTask; i++) driver.report('A', `map-0/3.${i}`, FAILED);
    driver.journal.replace(EPOCH, driver.journal.history().slice(0, -2));
    expect(driver.restart()).toContain('a is failed');
    expect(driver.jobStatus().error).toMatchObject(ERROR);
  });

  test('publishes the committed parts again, and runs only the other tasks', () => {
    const driver = new PrimaryDriver({ A: 1 });
    driver.submit('a', 2, 0);
    driver.finish('A', 'map-0/3.0');
    expect(driver.restart()).toEqual([
      'epoch-notice to A',
      'make-output',
      'publish',
      'make-temporary',
    ]);
    expect(driver.join('A')).toEqual(['registered A', 'assign map-1/4.0 to A']);
    expect(driver.finish('A', 'map-1/4.0')).toContain('a is succeeded');
  });

  test('repeats the cleanup of an ended job after the longest delay of the store', () => {
    const driver = new PrimaryDriver();
    driver.submit('a', 1, 0);
    driver.cancel('a');
    driver.restart();
    expect(driver.advance(maxStoreDelay - 1)).toEqual([]);
    expect(driver.advance(1)).toEqual(['delete-temporary', 'delete-output', 'journal job-cleaned']);
  });
});
