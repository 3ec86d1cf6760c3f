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

/** One of the rows above the lanes. Its faults are in time order. */
interface FaultRow {
  readonly faults: readonly ReportedFault[];
  readonly top: number;
  readonly height: number;
}

export interface Layout {
  readonly faultRows: readonly FaultRow[];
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
export function layOut(run: Run, width: number, height: number, isTall: boolean): Layout {
  const faultRows = packFaults(run.faults, { from: 0, to: run.end, width }).map(
    (faults, row): FaultRow => ({ faults, top: AXIS + 3 + row * FAULT_ROW, height: FAULT_ROW - 3 }),
  );
  const faultsEnd = AXIS + faultRows.length * FAULT_ROW + (faultRows.length > 0 ? 6 : 0);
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
  return { faultRows, lanes, laneOf, height: top + 8 };
}

/** The most rows of faults. The last row takes every fault that fits in no other. */
const ROWS_MAX = 6;
/** The approximate width of a character in a fault's label. */
const CHARACTER_WIDTH = 5.5;

/**
 * Puts each fault in the first row where neither the fault nor its label overlaps an earlier one.
 * `span` is the whole run, so that a fault stays in its row when the user zooms.
 */
export function packFaults(faults: readonly ReportedFault[], span: Span): ReportedFault[][] {
  const rows: ReportedFault[][] = [];
  const ends: number[] = [];
  for (const fault of faults) {
    const x = xOf(span, fault.at);
    const labelWidth = (fault.text.length + 4) * CHARACTER_WIDTH;
    // Near the right edge, the label is drawn to the left of its fault.
    const start = x + labelWidth > span.width ? x - labelWidth : x;
    const free = ends.findIndex((end) => end <= start);
    const row = free >= 0 ? free : Math.min(ends.length, ROWS_MAX - 1);
    ends[row] = Math.max(ends[row] ?? 0, xOf(span, fault.until ?? fault.at), x + labelWidth);
    (rows[row] ??= []).push(fault);
  }
  return rows;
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
