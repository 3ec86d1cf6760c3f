// Describes the inputs, passes and outputs of a program as the graph at the top of its report.
import { describePass, type PassOutline } from '@lisping/core';
import type { PassOperator, PassSummary } from '@lisping/runtime/driver';
import type { GraphNode } from '@lisping/sim/report';
import { describeFlow, describeMove, describeSharedTime } from '../render/run/operators.ts';
import { passTotals } from '../render/run/pass-totals.ts';
import { visiblePass } from '../render/visible-pass.ts';

/**
 * Returns no nodes for a single pass. `steps` are the passes as they ran, with one entry for each
 * round of a loop. `stopped` is the index of the pass that failed or was interrupted, if any. Only
 * a real run of a dataset that has succeeded has `passOperators`.
 */
export function passGraph(
  passes: readonly PassOutline[],
  steps: readonly PassSummary[],
  stopped: number | undefined,
  passOperators: readonly PassOperator[] = [],
): GraphNode[] {
  if (passes.length < 2) return [];
  const names = passes.flatMap(({ inputs }) => inputs.flatMap(({ origin }) => origin?.input ?? []));
  const inputs = [...new Set(names)];
  const nodeOf = (pass: number): number => inputs.length + pass;
  const data = (title: string, reads: number[]): GraphNode => ({
    title,
    facts: [],
    operators: [],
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
    const operators = passOperators.filter(({ pass }) => pass === index);
    const node = {
      title: describePass(outline),
      operators: operators.map((each) => [each.name, describeFlow(each)] as const),
      reads,
      pass: index,
    };
    const own = steps.filter((step) => step.index === index);
    const { rounds, records, duration } = passTotals(own);
    const time = [describeSharedTime(duration, operators), ...rounds].join(' in ');
    if (index === stopped) return { ...node, facts: ['did not succeed', time], status: 'failed' };
    // A join that has become a broadcast has run no shuffle, but at most passes that collect its
    // small side.
    const isBroadcast =
      outline.join !== undefined &&
      index < (stopped ?? Infinity) &&
      own.every(({ role }) => role === 'trial' || role === 'merge');
    if (isBroadcast) {
      const move = describeMove(index, passOperators);
      // Collecting the small side takes time. Beside "runs in pass 2", which only a real run knows,
      // that time would be mistaken for the time of the join.
      const times = own.length > 0 && move.length === 0 ? [time] : [];
      const facts = [['broadcast', ...move].join(', '), ...times];
      return { ...node, facts, status: own.length > 0 ? 'ran' : 'skipped' };
    }
    if (own.length === 0) return { ...node, facts: ['not run'], status: 'skipped' };
    // The records of the whole pass would be mistaken for the rows of the operator in its title.
    const facts = operators.length > 0 ? [time] : [...records, time];
    return { ...node, facts, status: rounds.length > 0 ? 'repeated' : 'ran' };
  });
  return [
    ...inputs.map((name) => data(name || 'input', [])),
    ...nodes,
    ...passes.flatMap(({ index, destination }) =>
      destination.kind === 'output'
        ? [data(destination.directory || 'output', [nodeOf(index)])]
        : [],
    ),
  ];
}
