/** Describes the faults of a cluster in words, for timelines and reports. */
import { formatSeconds } from '@lisping/core';
import { baseFaultEndText, baseFaultText, faultLocation } from '../../faults/describe.ts';
import { isBaseFault, isLinkKind } from '../../faults/fault.ts';
import type { Fault, FaultKind, TaskFault } from './fault.ts';

/** Describes a fault with its target, such as `replica-7: crashes and loses its disk`. */
export function describeFault(fault: Fault): string {
  return withLocation(fault, faultText(fault));
}

/** Describes the end of a fault with its target, such as `replica-7: resumes`. */
export function describeFaultEnd(fault: Fault): string {
  return withLocation(fault, faultEndText(fault) ?? `end of fault: ${faultText(fault)}`);
}

/** The text of a link fault already names the link. */
function withLocation(fault: Fault, text: string): string {
  return isLinkKind(fault.kind) ? text : `${faultLocation(fault)}: ${text}`;
}

/** What happens when the fault is injected, without its target. */
export function faultText(fault: Fault): string {
  if (isBaseFault(fault)) return baseFaultText(fault);
  switch (fault.kind) {
    case 'successor':
      return 'starts as a second primary';
    case 'corruption':
      return fault.partition === null
        ? 'map outputs are deleted from its disk'
        : `segments of partition ${fault.partition} are corrupted`;
    case 'corrupt-reads':
      return 'corrupts every segment it fetches';
    case 'journal-slow':
      return `journal operations take ${formatSeconds(fault.by)} longer`;
    case 'journal-cut':
      return 'journal is unreachable';
    case 'journal-full':
      return 'journal is full';
    case 'store-full':
      return 'is full';
    case 'store-slow':
      return `operations take ${formatSeconds(fault.by)} longer`;
    case 'output-deleted':
      return 'the output directories of running jobs are deleted';
    case 'task':
      return `user code of ${fault.task === '*' ? 'every task' : fault.task} ${effectText(fault)}`;
    case 'cancel':
      return fault.job === undefined ? 'cancels the job' : `cancels job ${fault.job}`;
  }
}

function effectText(fault: TaskFault): string {
  if (fault.effect !== 'killed') return fault.effect;
  return fault.record === null
    ? 'is killed before its first record'
    : `is killed in record ${fault.record}`;
}

const END_TEXT: Readonly<Partial<Record<FaultKind, string>>> = {
  'corrupt-reads': 'fetches intact segments again',
  'journal-slow': 'journal runs at normal speed again',
  'journal-cut': 'journal is reachable again',
  'journal-full': 'journal has free space again',
  'store-full': 'has free space again',
  'store-slow': 'runs at normal speed again',
  task: 'user code runs normally again',
};

/** What happens when the fault ends, without its target. Null for crashes and one-time faults. */
export function faultEndText(fault: Fault): string | null {
  return isBaseFault(fault) ? baseFaultEndText(fault) : (END_TEXT[fault.kind] ?? null);
}
