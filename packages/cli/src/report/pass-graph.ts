// Describes the inputs, passes and outputs of a program as the graph at the top of its report.
import { describePass, type PassOutline } from '@lisping/core';
import type { PassSummary } from '@lisping/driver';
import type { GraphNode } from '@lisping/report';
import { passTotals } from '../render/run/pass-totals.ts';
import { visiblePass } from '../render/visible-pass.ts';

/**
 * Returns no nodes for a single pass. `steps` are the passes as they ran, with one entry for each
 * round of a loop. `stopped` is the index of the pass that failed or was interrupted, if any.
 */
export function passGraph(
  passes: readonly PassOutline[],
  steps: readonly PassSummary[],
  stopped: number | undefined,
): GraphNode[] {
  if (passes.length < 2) return [];
  const names = passes.flatMap(({ inputs }) => inputs.flatMap(({ origin }) => origin?.input ?? []));
  const inputs = [...new Set(names)];
  const nodeOf = (pass: number): number => inputs.length + pass;
  const data = (title: string, reads: number[]): GraphNode => ({
    title,
    facts: [],
    reads,
    pass: null,
    status: 'data',
  });
  const nodes = passes.map(visiblePass).map((outline): GraphNode => {
    const { index, sideFiles } = outline;
    const origins = outline.inputs.flatMap(({ origin }) => origin ?? []);
    const reads = [
      ...origins.map(({ input, pass }) =>
        pass === undefined ? inputs.indexOf(input) : nodeOf(pass),
      ),
      ...Object.values(sideFiles).map(nodeOf),
    ];
    const node = { title: describePass(outline), reads, pass: index };
    const own = steps.filter((step) => step.index === index);
    const { rounds, records, duration } = passTotals(own);
    const time = [duration, ...rounds].join(' in ');
    if (index === stopped) return { ...node, facts: ['did not succeed', time], status: 'failed' };
    // A join that has become a broadcast has run only auxiliary passes.
    const isBroadcast =
      outline.join !== undefined &&
      index < (stopped ?? Infinity) &&
      own.every(({ role }) => role === 'trial' || role === 'merge');
    if (isBroadcast)
      return { ...node, facts: ['broadcast', time], status: own.length > 0 ? 'ran' : 'skipped' };
    if (own.length === 0) return { ...node, facts: ['not run'], status: 'skipped' };
    return { ...node, facts: [...records, time], status: rounds.length > 0 ? 'repeated' : 'ran' };
  });
  return [
    ...inputs.map((name) => data(name || 'input', [])),
    ...nodes,
    ...passes.flatMap(({ index, directory }) =>
      directory === null ? [] : [data(directory || 'output', [nodeOf(index)])],
    ),
  ];
}
