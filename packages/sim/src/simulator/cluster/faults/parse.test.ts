import { isLispingError } from '@lisping/core';
import { caseCount } from '@lisping/test-support/cases';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { parseFaults } from './parse.ts';
import { swarmFaults } from '../../search/swarm/swarm.ts';

const link = { at: 1, kind: 'cut', target: '*->*', until: 9 };
const loss = { ...link, kind: 'loss', perMille: 1000 };
const cancel = { at: 1, kind: 'cancel', target: 'client' };
const pause = { at: 1, kind: 'pause', target: 'primary', until: 9 };
const atWrite = { ...pause, kind: 'crash-at-write', write: 1, when: 'torn', down: 1 };
const tie = { ...pause, kind: 'tie', target: '*', grain: 1, prefer: 'last' };
const task = { ...pause, kind: 'task', target: '*', task: '*', effect: 'throws' };

describe('parseFaults', () => {
  test.each<[entry: unknown, message: string]>([
    [3, 'expected an object, got 3'],
    [{ at: 1, target: 'primary' }, '"kind" is missing'],
    [{ ...pause, kind: 'crush' }, 'unknown kind "crush". Did you mean "crash"?'],
    [{ ...link, kind: 'partition' }, 'unknown kind "partition". Use "cut"'],
    [{ ...link, kind: 'meteor' }, 'unknown kind "meteor". Valid kinds: crash, crash-at-write,'],
    [{ ...link, until: null }, '"until" can be null only for a "crash"'],
    [{ ...cancel, at: -5 }, '"at" must be at least 0, got -5'],
    [{ ...cancel, at: 0.5 }, '"at" must be an integer, got 0.5'],
    [{ ...cancel, at: 9e15 }, '"at" is too large'],
    [{ kind: 'cancel', target: 'client' }, '"at" is missing'],
    [
      { ...pause, target: 'replica-5' },
      'unknown node "replica-5". Valid nodes: client, store, primary, successor, replica-0 to replica-4',
    ],
    [{ ...pause, at: 9 }, '"until" must be greater than "at" (9), got 9'],
    [{ ...link, target: 'primary->moon' }, '"primary->moon" is not a valid link'],
    [{ ...link, target: 'replica-0->replica-0' }, '"replica-0->replica-0" is not a valid link'],
    [{ ...pause, kind: 'crash', disk: 'wiped' }, 'only a replica\'s disk can be "wiped"'],
    [{ ...loss, packet: 0 }, '"packet" must be at least 1'],
    [{ ...loss, perMille: 1001 }, '"perMille" must be between 0 and 1000'],
    [{ ...loss, permille: 1 }, '"loss" has no field "permille". Did you mean "perMille"?'],
    [{ ...link, kind: 'hold', message: 'reprot' }, '"message" must be "heartbeat",'],
    [{ ...atWrite, write: 0 }, '"write" must be at least 1'],
    [
      { ...atWrite, when: 'tron' },
      '"when" must be "before", "torn" or "after", got "tron". Did you mean "torn"?',
    ],
    [
      { ...atWrite, target: 'client' },
      'the target of "crash-at-write" must be a primary or a replica',
    ],
    [{ ...pause, kind: 'clock', offset: -5, drift: 251 }, '"drift" must be between -250 and 250'],
    [{ ...pause, kind: 'disk-full' }, 'the target of "disk-full" must be a replica, got "primary"'],
    [
      { ...pause, kind: 'journal-cut', target: 'replica-0' },
      'the target of "journal-cut" must be "journal", "primary" or "successor"',
    ],
    [{ ...tie, target: 'primary' }, 'the target of "tie" must be "*", got "primary"'],
    [{ ...tie, grain: 3_600_000_000 }, '"grain" must be between 1 and 100000'],
    [{ ...task, task: 'map' }, '"task" must be a task such as "map-3"'],
    [{ ...task, record: 3 }, '"record" is allowed only with "effect": "killed"'],
    [{ ...task, effect: 'killed' }, '"record" is missing'],
  ])('rejects %j', (entry, message) => {
    expect(() => parseFaults([cancel, entry], 5)).toThrow(
      expect.objectContaining({
        code: 'LISPING_E_FAULTS_FILE',
        message: expect.stringContaining(`Invalid fault at index 1: ${message}`),
      }),
    );
  });

  test('rejects a value that is not an array', () => {
    expect(() => parseFaults({}, 5)).toThrow('must be a JSON array');
  });

  test('accepts generated schedules after a JSON round trip', () => {
    for (let i = 0; i < 200; i++) {
      const faults = swarmFaults(`trip ${i}`, { replicas: 5, makespan: 1e7 });
      expect(parseFaults(JSON.parse(JSON.stringify(faults)), 5)).toEqual(faults);
    }
  });

  test('accepts or rejects a fault with any value in a field', async () => {
    const faults = fc.constantFrom<object>(link, loss, cancel, atWrite, tie, task);
    const property = fc.property(faults, fc.nat(), fc.jsonValue(), (fault, field, value) => {
      const names = Object.keys(fault);
      try {
        return parseFaults([{ ...fault, [names[field % names.length]!]: value }], 5).length === 1;
      } catch (error) {
        return isLispingError(error) && error.code === 'LISPING_E_FAULTS_FILE';
      }
    });
    await fc.assert(property, { numRuns: caseCount(1000, { quick: 50 }) });
  });

  test('shows neither a deep value nor all of a long one', () => {
    const deep: unknown = JSON.parse('['.repeat(1e4) + ']'.repeat(1e4));
    expect(() => parseFaults([{ ...cancel, at: deep }], 5)).toThrow('got an array');
    expect(() => parseFaults([{ ...cancel, kind: 'x'.repeat(1e7) }], 5)).toThrow('x…". Valid');
  });

  test('sorts the faults by time', () => {
    const late = { ...cancel, at: 9 };
    expect(parseFaults([late, pause], 5)).toEqual([pause, late]);
  });

  test('rejects tasks and jobs that the workload does not have', () => {
    const parse = (fault: object) => () =>
      parseFaults([fault], 3, { jobs: 1, maps: 6, reduces: 0 });
    expect(parse({ ...task, task: 'map-5' })).not.toThrow();
    expect(parse({ ...task, task: 'map-6' })).toThrow('map-6 does not exist. The last is map-5');
    expect(parse({ ...task, task: 'reduce-0' })).toThrow('reduce-0 does not exist. There are none');
    expect(parse({ ...cancel, job: 1 })).toThrow('job 1 does not exist');
  });
});
