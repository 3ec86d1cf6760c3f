// A process: one incarnation of a node, with its state machine and its host-side state.
import type { AttemptId, Machine, NodeId, TimerId } from '../../../../src/protocol/index.ts';

/** Where a primary can be paused: before an append, before its epoch check, or after that check. */
export type PausePoint = 'before-append' | 'before-check' | 'after-check';

/** Pauses the primary at `point` of the first append that has an entry containing `text`. */
export interface Breakpoint {
  readonly point: PausePoint;
  readonly text: string;
}

/** A scheduled action. It is dropped if its process crashes first. */
export interface ScheduledEvent {
  readonly at: number;
  /** Orders events that have the same time: the one scheduled first runs first. */
  readonly order: number;
  readonly process: Process | null;
  readonly action: () => void;
}

/** The working directory of a running attempt. */
export interface Workspace {
  readonly attempt: AttemptId;
  /** The letters of the fetched segments, by map. */
  readonly letters: Map<number, string>;
  /** The fraction of its input that user code has consumed. Null until user code starts. */
  progress: (() => number) | null;
  /** The attempt ended by itself, so its cleanup is not logged as a stop. */
  ended: boolean;
}

export interface Process {
  readonly node: NodeId;
  /** The incarnation number, starting at 1. */
  readonly incarnation: number;
  readonly machine: Machine;
  /** Returns the epoch that the state machine follows. */
  readonly epoch: () => number;
  dead: boolean;
  paused: boolean;
  /** The events that came due while the process was paused, in order. */
  waiting: ScheduledEvent[];
  /** The latest generation of each timer. Earlier generations do not fire. */
  readonly timers: Map<TimerId, number>;
  /** The workspaces of the running attempts, by attempt name. */
  readonly workspaces: Map<string, Workspace>;
  breakpoint: Breakpoint | null;
  /** The breakpoint's append is written, and its epoch check comes next. */
  atBreakpoint: boolean;
}

export function createProcess(
  options: Pick<Process, 'node' | 'incarnation' | 'machine' | 'epoch'>,
): Process {
  return {
    ...options,
    dead: false,
    paused: false,
    waiting: [],
    timers: new Map(),
    workspaces: new Map(),
    breakpoint: null,
    atBreakpoint: false,
  };
}
