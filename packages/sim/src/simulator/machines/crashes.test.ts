// How crashes during writes appear in the timeline and in the counts of faults.
import { describe, expect, test } from 'vitest';
import type { BaseFault } from '../faults/fault.ts';
import type { Machine, MachineEffect, NodeContext } from './machine.ts';
import { simulateMachines } from './simulate-machines.ts';

/** Writes three properties at its first start, and outputs its keys at the second. */
function writer({ incarnation, disk }: NodeContext): Machine {
  const write: MachineEffect = { kind: 'write', effect: 1, values: { a: 1, b: 1, c: 1 } };
  return { effects: [incarnation === 1 ? write : { kind: 'output', value: [...disk.keys()] }] };
}

const atWrite = { at: 0, kind: 'crash-at-write', target: 'writer', write: 1, down: 1 } as const;
const crash = { at: 1, kind: 'crash', target: 'writer', until: 100 } as const;

describe('the timeline says what a crash has left of a write', () => {
  const LINES: Readonly<Record<string, string>> = {
    '': 'is lost: no part of it reaches the disk',
    a: 'is torn: only "a" reaches the disk, and "b", "c" are lost',
    'a,b': 'is torn: only "a", "b" reach the disk, and "c" is lost',
    'a,b,c': 'still reaches the disk in full',
  };
  const linesAbout = (fault: BaseFault, keys: string): string[] | undefined => {
    const { failure } = simulateMachines({
      nodes: { writer },
      seed: 'a',
      schedules: 50,
      faults: [fault],
      always: { other: ({ outputs }) => outputs.every(({ value }) => String(value) !== keys) },
    });
    return failure?.timeline.map(({ text }) => text).filter((text) => text.startsWith('write '));
  };

  test.each<[BaseFault, string]>([
    [{ ...atWrite, until: 100_000, when: 'torn' }, 'a'],
    [{ ...crash, disk: 'torn' }, 'a,b'],
    [{ ...crash, disk: 'kept' }, 'a'],
    [{ ...crash, disk: 'kept' }, 'a,b,c'],
    [{ ...crash, disk: 'unsynced-lost' }, ''],
  ])('%j keeps "%s"', (fault, keys) => {
    expect(linesAbout(fault, keys)).toEqual([`write {a: 1, b: 1, c: 1} ${LINES[keys]}`]);
  });

  test('but not if the write has finished', () => {
    expect(linesAbout({ ...atWrite, until: 100_000, when: 'after' }, 'a,b,c')).toEqual([]);
  });
});

describe('a crash at a write that outlasts the fault', () => {
  const late: BaseFault = { ...atWrite, until: 100, when: 'torn' };
  const count = (...faults: readonly BaseFault[]): object => {
    const result = simulateMachines({ nodes: { writer }, seed: 'a', faults });
    return { ...result.faults, ineffective: result.ineffectiveFaults };
  };

  test('counts as injected if it happens', () => {
    expect(count(late)).toEqual({ 'crash-at-write': 1, ineffective: 0 });
  });

  test('counts as having no effect if another crash comes first', () => {
    const first: BaseFault = { ...crash, at: 200, until: 300, disk: 'kept' };
    expect(count(late, first)).toEqual({ crash: 1, ineffective: 1 });
  });
});
