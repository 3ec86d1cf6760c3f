// The operators of a "trial": a pass that computes one side of a join, to find out whether the side
// is small enough for a broadcast table or a Bloom filter. The size of the input does not tell,
// since a filter may drop most rows.
//
// Each map task adds up the memory that its rows would take in a broadcast table, and has a quota
// for that. With a quota of 10 MiB, a task whose rows take 2 MiB outputs them all. One whose rows
// would take 1 GiB stops after 10 MiB and tells the driver, so a trial of a large side costs
// little.
import type { JoinSide, Span } from '@lisping/core';
import type { ExactTrialNode, Join, TrialNode } from '../../logical/nodes.ts';
import { needsOnlyKeys } from '../../logical/properties.ts';
import type { Operator, Push } from '../operator.ts';
import type { MapSide, Shuffle, Step, Task } from '../task.ts';
import { keyGetter } from './matching.ts';
import { createKeyMeasure, tableBytesOf } from './broadcast-table-size.ts';

/**
 * The two shuffle keys of an exact trial. `SIZES` sorts first, so the reduce knows the total before
 * it gets a row.
 */
const SIZES = '';
const ROWS = 'rows';

/**
 * Takes the rows of one side in a map task. `total` returns their estimated bytes in a broadcast
 * table so far.
 */
interface Meter {
  readonly push: Push;
  readonly total: () => number;
}

/**
 * The last step of a trial. A task that exceeds its quota drops its remaining rows, and reports
 * that it has stopped.
 */
export function trial(operator: Operator, join: TrialNode): Step {
  const openMeter = createMeter(operator, join, join.side);
  return (push, task) => openMeter(push, task).push;
}

/**
 * Returns the shuffle of an "exact" trial, whose outcome does not depend on how the input is split
 * among tasks. The map tasks send their sizes with their rows. One reduce task writes all rows, or
 * none if the total exceeds the quota.
 */
export function exactTrial(operator: Operator, join: ExactTrialNode): Shuffle {
  const mapSideOf = (side: JoinSide): MapSide => {
    const openMeter = createMeter(operator, join, side);
    return {
      open(emit, task) {
        const meter = openMeter((row) => emit(ROWS, task.codec.toText(row)), task);
        task.atEnd(() => emit(SIZES, String(meter.total())));
        return meter.push;
      },
    };
  };
  return {
    mapSides: [mapSideOf('left'), mapSideOf('other')],
    givesEncodedRows: true,
    sortsValues: true,
    openReduce(push, { instructions: { quota } }) {
      let total = 0;
      return (key, values: Iterable<Span>) => {
        if (key === SIZES) for (const size of values) total += Number(String(size));
        else if (total <= (quota?.bytes ?? Infinity)) for (const row of values) push(row);
      };
    },
    showKey: () => 'null',
  };
}

/**
 * Returns a function that opens a `Meter`, which passes rows on to `push` until the task's quota is
 * spent.
 */
function createMeter(
  operator: Operator,
  join: Join,
  side: JoinSide,
): (push: Push, task: Task) => Meter {
  const keyOf = keyGetter(operator, join, side);
  const holdsRows = !needsOnlyKeys(join) && (side === 'other' || join.type === 'inner');
  const measureKey = createKeyMeasure(operator);
  return (push, { instructions: { quota }, report, skipRest, atEnd, bytesRead }) => {
    const { bytes: quotaBytes = Infinity, rate } = quota ?? {};
    let total = 0;
    let hasStopped = false;
    const stop = (reason: 'stoppedTasks' | 'earlyTasks'): void => {
      hasStopped = true;
      report(reason, 1);
      skipRest();
    };
    // A task also gives up before its quota if it collects too many bytes for each byte of input
    // that it reads.
    const isTooFast = (): boolean =>
      rate !== undefined && total > rate.afterBytes && total > rate.perInputByte * bytesRead();
    atEnd(() => report('tableBytes', total));
    return {
      push(row) {
        if (hasStopped) return;
        total += tableBytesOf(holdsRows ? row : null, measureKey(keyOf(row)));
        if (total > quotaBytes) stop('stoppedTasks');
        else if (isTooFast()) stop('earlyTasks');
        else push(row);
      },
      total: () => total,
    };
  };
}
