// The trials with which the driver finds out whether a side of a join is small enough for a broadcast or a filter.
import type { JoinSide, Span } from '@lisping/core';
import type { ExactTrialNode, Join, TrialNode } from '../../logical/nodes.ts';
import { isSemiOrAntiJoin } from '../../logical/properties.ts';
import type { Operator, Push } from '../operator.ts';
import type { MapSide, Shuffle, Step, Task } from '../task.ts';
import { keyGetter } from './matching.ts';
import { createKeyMeasure, tableBytesOf } from './broadcast-table-size.ts';

/** The two shuffle keys of an exact trial. `SIZES` sorts first, so the reduce knows the total before it gets a row. */
const SIZES = '';
const ROWS = 'rows';

/** Takes the rows of one side in a map task. `total` returns the table bytes of the rows so far. */
interface Meter {
  readonly push: Push;
  readonly total: () => number;
}

/** The last step of a trial. A task that exceeds its quota drops its remaining rows, and reports that it has stopped. */
export function trial(operator: Operator, join: TrialNode): Step {
  const openMeter = createMeter(operator, join, join.side);
  return (push, task) => openMeter(push, task).push;
}

/**
 * Returns the shuffle of an exact trial. The map tasks send their sizes with their rows, and the reduce task writes no
 * rows if the total exceeds the quota.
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

/** Returns a function that opens a `Meter`, which passes rows on to `push` until the task's quota is spent. */
function createMeter(
  operator: Operator,
  join: Join,
  side: JoinSide,
): (push: Push, task: Task) => Meter {
  const keyOf = keyGetter(operator, join, side);
  const holdsRows = !isSemiOrAntiJoin(join) && (side === 'other' || join.type === 'inner');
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
