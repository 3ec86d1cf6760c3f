/**
 * The geometry of a run's diagram. Time runs left to right, and each node has a horizontal lane.
 * Lengths are in pixels, and times in microseconds.
 *
 *               0 s       1 s       2 s     the time axis
 *                 [crash replica-1]         rows of faults
 *   primary   |                             lanes
 *   replica-1 | [map-0]
 */
import { nodeName, type Run } from './model.ts';
import type { ReportedFault } from '../format/report.ts';

/** The width of the column of node names, on the left. */
export const GUTTER = 104;
/** The height of the time axis. */
export const AXIS = 26;
const FAULT_ROW = 17;
/** The height of the lane of a node that runs no tasks, such as the primary. */
const NODE_LANE = 24;

export interface Lane {
  readonly node: number;
  readonly top: number;
  readonly height: number;
  readonly middle: number;
  readonly isReplica: boolean;
  /** True for every other lane. */
  readonly isShaded: boolean;
}

/** A fault drawn in one of the rows above the lanes. */
interface FaultRow {
  readonly fault: ReportedFault;
  readonly top: number;
  readonly height: number;
}

export interface Layout {
  readonly faults: readonly FaultRow[];
  readonly lanes: readonly Lane[];
  /** The lane of each node. Node 0 stands for the simulator, and has none. */
  readonly laneOf: readonly (Lane | undefined)[];
  readonly height: number;
}

function isReplica(name: string): boolean {
  return /^(replica|worker)-/.test(name);
}

/**
 * Returns the nodes from top to bottom. Replicas without an attempt come last, since most of a
 * large cluster may be idle.
 */
export function laneOrder(run: Run): number[] {
  const busy = new Set(run.bars.node);
  const isIdle = (node: number): boolean => isReplica(nodeName(run, node)) && !busy.has(node);
  const nodes = [...run.nodes.keys()].slice(1);
  return [...nodes.filter((node) => !isIdle(node)), ...nodes.filter(isIdle)];
}

/** Fits the lanes into `height` pixels, unless that would make them too thin to read. */
export function layOut(run: Run, height: number, isTall: boolean): Layout {
  const faults = packFaults(run);
  const faultsEnd = AXIS + faults.rows * FAULT_ROW + (faults.rows > 0 ? 6 : 0);
  const replicas = run.nodes.filter(isReplica).length;
  const others = run.nodes.length - 1 - replicas;
  const room = (height - faultsEnd - others * NODE_LANE - 8) / Math.max(1, replicas);
  const least = isTall ? 16 * run.slots + 8 : 15;
  const most = (run.role === 'real' ? 30 : 16) * run.slots + 10;
  const lane = Math.round(Math.min(most, Math.max(least, Math.floor(room))));
  const lanes: Lane[] = [];
  let top = faultsEnd;
  for (const node of laneOrder(run)) {
    const name = nodeName(run, node);
    const own = isReplica(name) ? lane : NODE_LANE;
    const middle = top + own / 2;
    lanes.push({
      node,
      top,
      height: own,
      middle,
      isReplica: isReplica(name),
      isShaded: lanes.length % 2 === 0,
    });
    top += own;
  }
  const laneOf: (Lane | undefined)[] = [];
  for (const each of lanes) laneOf[each.node] = each;
  return { faults: faults.placed, lanes, laneOf, height: top + 8 };
}

/**
 * The most rows of faults. A fault that fits in none of them is put in the last row, where it
 * overlaps others.
 */
const ROWS_MAX = 6;

/** The approximate width of the whole run in characters, used to estimate label widths. */
const COLUMNS = 150;

function labelLength(fault: ReportedFault): number {
  return fault.text.length + 4;
}

/**
 * Puts each fault in the first row where it overlaps neither an earlier fault nor that fault's
 * label.
 */
function packFaults(run: Run): { placed: FaultRow[]; rows: number } {
  const ends: number[] = [];
  const perColumn = run.end / COLUMNS;
  const placed = run.faults.map((fault): FaultRow => {
    let row = ends.findIndex((end) => end <= fault.at);
    if (row < 0) row = ends.length < ROWS_MAX ? ends.length : ROWS_MAX - 1;
    ends[row] = Math.max(fault.until ?? fault.at, fault.at + labelLength(fault) * perColumn);
    return { fault, top: AXIS + 3 + row * FAULT_ROW, height: FAULT_ROW - 3 };
  });
  return { placed, rows: ends.length };
}

/** The visible time range, and the canvas width in pixels. */
export interface Span {
  readonly from: number;
  readonly to: number;
  readonly width: number;
}

export function xOf({ from, to, width }: Span, at: number): number {
  return GUTTER + ((at - from) / (to - from)) * (width - GUTTER);
}

export function timeAt({ from, to, width }: Span, x: number): number {
  return from + ((x - GUTTER) / (width - GUTTER)) * (to - from);
}

const STEPS: readonly number[] = [1, 2, 5];

/**
 * Returns about `wanted` axis ticks at round times, each with the decimals that its label needs in
 * seconds.
 */
export function ticks({ from, to }: Span, wanted: number): { at: number; digits: number }[] {
  const raw = (to - from) / Math.max(1, wanted);
  const magnitude = Math.pow(10, Math.floor(Math.log10(Math.max(1, raw))));
  const step = (STEPS.find((factor) => factor * magnitude >= raw) ?? 10) * magnitude;
  const digits = Math.max(0, Math.min(6, 6 - Math.floor(Math.log10(step))));
  const found: { at: number; digits: number }[] = [];
  for (let at = Math.ceil(from / step) * step; at <= to; at += step) found.push({ at, digits });
  return found;
}
