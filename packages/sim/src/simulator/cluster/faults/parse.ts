/** Validates the fault schedules of a cluster: the fields of its own kinds, and all targets. */
import type { NodeId } from '@lisping/core/protocol';
import {
  BASE_RULES,
  formatValue,
  inRange,
  nonNegative,
  nullable,
  oneOf,
  optional,
  parseSchedule,
  tryParseFault,
  until,
  type FaultSchema,
  type Fields,
  type Rule,
  type RulesByKind,
} from '../../faults/parse.ts';
import { checkFixedTarget, checkLink, quote } from '../../faults/target.ts';
import { MESSAGE_CODE } from '../keys.ts';
import { nodeOfName } from '../nodes.ts';
import type { Fault, FaultKind } from './fault.ts';

/** The clock drift that leases tolerate, in parts per million. More would cause false positives. */
const MAX_DRIFT = 250;

const taskName: Rule = (fields, name, fail) => {
  const value = fields[name];
  if (typeof value === 'string' && /^(\*|(map|reduce)-(0|[1-9]\d{0,8}))$/.test(value)) return;
  fail(`"${name}" must be a task such as "map-3" or "reduce-0", or "*", got ${formatValue(value)}`);
};

const killedRecord: Rule = (fields, name, fail) => {
  if (fields['effect'] === 'killed') nullable(nonNegative)(fields, name, fail);
  else if (name in fields) fail(`"${name}" is allowed only with "effect": "killed"`);
};

const message = optional(oneOf(...Object.keys(MESSAGE_CODE)));

const RULES: RulesByKind<FaultKind> = {
  ...BASE_RULES,
  clock: { ...BASE_RULES.clock, drift: inRange(-MAX_DRIFT, MAX_DRIFT) },
  hold: { until, message },
  loss: { ...BASE_RULES.loss, message },
  successor: {},
  corruption: { partition: nullable(nonNegative) },
  'corrupt-reads': { until },
  'journal-slow': { until, by: nonNegative },
  'journal-cut': { until },
  'journal-full': { until },
  'store-full': { until },
  'store-slow': { until, by: nonNegative },
  'output-deleted': {},
  task: { until, task: taskName, effect: oneOf('throws', 'hangs', 'killed'), record: killedRecord },
  cancel: { job: optional(nonNegative) },
};

/** The number of jobs, and the largest numbers of map and reduce tasks in any one of them. */
export interface WorkloadSize {
  readonly jobs: number;
  readonly maps: number;
  readonly reduces: number;
}

/**
 * Validates a parsed JSON value as the fault schedule of a cluster and returns it sorted by time.
 * If `size` is given, the tasks and jobs that the faults name must exist.
 *
 * @throws LISPING_E_FAULTS_FILE with the index of the first invalid entry.
 *
 * @example
 * parseFaults([{ at: 0, kind: 'pause', target: 'primary', until: 5_000_000 }], 3);
 */
export function parseFaults(json: unknown, replicas: number, size?: WorkloadSize): Fault[] {
  return parseSchedule(json, schemaFor(replicas, size));
}

/** Returns the fields as a fault of a cluster of this size, or null if they are invalid. */
export function validFault(fields: Fields, replicas: number): Fault | null {
  return tryParseFault(fields, schemaFor(replicas));
}

function schemaFor(replicas: number, size?: WorkloadSize): FaultSchema<Fault> {
  return {
    rules: RULES,
    checkTarget: (kind, target) => checkTarget(kind, target, replicas),
    check: (fault) => checkDisk(fault) ?? (size === undefined ? null : checkIndices(fault, size)),
  };
}

function checkTarget(kind: FaultKind, target: string, replicas: number): string | null {
  const quoted = quote(target);
  const nodeOf = (name: string): NodeId | null => nodeOfName(name, replicas);
  const nodes = `client, store, primary, successor, replica-0 to replica-${replicas - 1}`;
  const unknown = nodeOf(target) === null ? `unknown node ${quoted}. Valid nodes: ${nodes}` : null;
  const mustBe = (what: string): string => `the target of "${kind}" must be ${what}, got ${quoted}`;
  switch (kind) {
    case 'cut':
    case 'loss':
    case 'duplication':
    case 'delay':
    case 'reorder':
    case 'hold':
      return checkLink(target, nodeOf, nodes);
    case 'successor':
      return checkFixedTarget(kind, target, 'successor');
    case 'cancel':
      return checkFixedTarget(kind, target, 'client');
    case 'store-full':
    case 'store-slow':
    case 'output-deleted':
      return checkFixedTarget(kind, target, 'store');
    case 'tie':
      return checkFixedTarget(kind, target, '*');
    case 'journal-slow':
    case 'journal-cut':
    case 'journal-full':
      return checkFixedTarget(kind, target, 'journal', 'primary', 'successor');
    case 'pause':
      return unknown;
    case 'crash':
      return target === 'store' ? 'the store cannot crash. Use "pause" or "cut" instead' : unknown;
    case 'clock':
      return target === 'store' ? mustBe('a primary, a replica or the client') : unknown;
    case 'crash-at-write':
      return target === 'store' || target === 'client' ? mustBe('a primary or a replica') : unknown;
    case 'task':
      if (target === '*') return null;
      return target.startsWith('replica-') ? unknown : mustBe('a replica or "*"');
    case 'slow':
    case 'corruption':
    case 'corrupt-reads':
    case 'disk-full':
    case 'disk-slow':
      return target.startsWith('replica-') ? unknown : mustBe('a replica');
  }
}

/** The protocol assumes that the journal is durable, so only a replica may lose its disk. */
function checkDisk(fault: Fault): string | null {
  if (fault.kind !== 'crash' || fault.disk !== 'wiped') return null;
  if (fault.target.startsWith('replica-')) return null;
  return `only a replica's disk can be "wiped". Use "unsynced-lost" or "torn" for ${fault.target}`;
}

function checkIndices(fault: Fault, { jobs, maps, reduces }: WorkloadSize): string | null {
  const check = (prefix: string, index: number, count: number): string | null => {
    if (index < count) return null;
    const valid = count === 0 ? 'There are none of its kind' : `The last is ${prefix}${count - 1}`;
    return `${prefix}${index} does not exist. ${valid}`;
  };
  if (fault.kind === 'cancel') return check('job ', fault.job ?? 0, jobs);
  if (fault.kind !== 'task' || fault.task === '*') return null;
  const [kind, index] = fault.task.split('-');
  return check(`${kind}-`, Number(index), kind === 'map' ? maps : reduces);
}
