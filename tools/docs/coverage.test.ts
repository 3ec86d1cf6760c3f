// Checks that the manual names every command, flag, option, function and code of the product.
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '@lisping/test-support/cli';
import * as lisping from 'lisping';
import * as job from 'lisping/job';
import * as sim from 'lisping/sim';
import * as testing from 'lisping/testing';
import { expect, test } from 'vitest';
import { BaseCommand } from '../../packages/cli/src/base-command.ts';
import { COMMANDS } from '../../packages/cli/src/commands/index.ts';
import { RUN, SUBMIT } from '../../packages/cli/src/options/run.ts';
import { CHECK, SIMULATE } from '../../packages/cli/src/options/testing.ts';
import * as upkeep from '../../packages/cli/src/options/upkeep.ts';
import { WARNINGS } from '../../packages/core/src/records/errors/warning-codes.ts';

const manual = globSync('docs/**/*.md', { cwd: ROOT, exclude: ['docs/internals/**'] })
  .map((page) => readFileSync(join(ROOT, page), 'utf8'))
  .join('\n');

const keysOf = (tables: readonly (object | undefined)[]): string[] =>
  tables.flatMap((table) => Object.keys(table ?? {}));

/**
 * Returns the options of the functions whose tables are private, such as `csv()`. Such a function
 * lists them when it gets an unknown option.
 */
function listPrivateOptions(): string[] {
  const unknown = { noSuchOption: true };
  const calls = [
    ...Object.values(job).map((each) => ({ each, args: [unknown] })),
    {
      each: sim.simulateMachines,
      args: [{ ...unknown, nodes: { a: () => ({ effects: [] }) }, seed: 'a' }],
    },
  ];
  return calls.flatMap(({ each, args }) => {
    try {
      if (typeof each === 'function') Reflect.apply(each, undefined, args);
      return [];
    } catch (error) {
      const hint = lisping.isLispingError(error) ? error.hint : '';
      return /^(?:Valid options|Expected one of): ([\w, ]+)/.exec(hint)?.[1]?.split(', ') ?? [];
    }
  });
}

/** `samples` shows that each source of the names still yields some. */
const SUBJECTS = [
  {
    subject: 'command',
    names: Object.keys(COMMANDS).map((id) => id.replace(':', ' ')),
    samples: ['table vacuum'],
    pattern: (name: string) => `lisping ${name}\\b`,
  },
  {
    subject: 'flag',
    names: keysOf([BaseCommand.baseFlags, ...Object.values(COMMANDS).map(({ flags }) => flags)]),
    samples: ['quiet', 'ship-node'],
    pattern: (name: string) => `--(\\[no-\\])?${name}(?![\\w-])`,
  },
  {
    subject: 'option',
    names: [
      ...keysOf([RUN, SUBMIT, CHECK, SIMULATE, ...Object.values(upkeep)]),
      ...listPrivateOptions(),
    ],
    samples: ['onNotice', 'dryRun', 'relaxQuotes', 'mapSetup', 'atEnd'],
    // A code span starts with the option, or has it in an object. A unit of time is in quotes.
    pattern: (name: string) => `\`('|\\{[\\w?, ]* )?${name}\\b`,
  },
  {
    subject: 'exported function and value',
    names: keysOf([lisping, sim, testing]),
    samples: ['csv', 'run', 'linearizable', 'faultsArbitrary'],
    pattern: (name: string) => `(\`|^### )${name}\\b`,
  },
  {
    subject: 'error and warning code',
    names: keysOf([lisping.ERRORS, WARNINGS]),
    samples: ['LISPING_E_USAGE', 'LISPING_W_EMPTY_INPUT'],
    pattern: (name: string) => `\\b${name}\\b`,
  },
];

test.each(SUBJECTS)('the manual names every $subject', ({ names, samples, pattern }) => {
  expect(names).toEqual(expect.arrayContaining(samples));
  expect(names.filter((name) => !new RegExp(pattern(name), 'm').test(manual))).toEqual([]);
});
