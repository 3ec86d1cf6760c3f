/**
 * Reconstructs the state of a simulated node at any point of a run, for the side panel. The report
 * has no snapshots of the nodes, so this file replays their records (trace events) from the start.
 *
 * For example, an attempt enters a replica's `running` when its `assign` message is delivered,
 * becomes "mapping" when `run-map` begins, and leaves when the primary's `report-ack` is delivered.
 */
import type { ReportedEntry } from '../format/report.ts';
import { entriesOf, nodeName, shapeOf, textOf, type Run } from './model.ts';

interface Running {
  readonly attempt: string;
  doing: string;
  readonly since: number;
}

/** The state of one node. Which fields apply depends on the node's role. */
export interface NodeState {
  up: boolean;
  paused: boolean;
  /**
   * The number of the node's current process, which grows with each restart. It is 0 before the
   * first start.
   */
  incarnation: number;
  readonly running: Map<string, Running>;
  /** Replica: the attempts whose map output is on the replica's disk. */
  readonly held: Set<string>;
  epoch: number;
  /** Replica: whether it has registered, and when its lease expires. */
  member: boolean;
  leaseUntil: number | null;
  /** Replica: when each recent heartbeat was sent. A response extends the lease from that time. */
  readonly heartbeats: Map<string, number>;
  /** Primary: the state of each replica, and the journal. */
  readonly scoreboard: Map<string, string>;
  readonly committedMaps: Set<string>;
  readonly committedParts: Set<string>;
  journaled: number;
  outcome: string;
  /**
   * Store, which holds the job's output: the unpublished uploads, the published parts, and whether
   * `_SUCCESS` exists.
   */
  readonly uploads: Set<string>;
  readonly parts: Set<string>;
  success: boolean;
  /** Client: the last status that it has received, and the job's final result. */
  jobStatus: string;
  result: string;
}

function initialState(): NodeState {
  return {
    up: false,
    paused: false,
    incarnation: 0,
    running: new Map(),
    held: new Set(),
    epoch: 0,
    member: false,
    leaseUntil: null,
    heartbeats: new Map(),
    scoreboard: new Map(),
    committedMaps: new Set(),
    committedParts: new Set(),
    journaled: 0,
    outcome: '',
    uploads: new Set(),
    parts: new Set(),
    success: false,
    jobStatus: '',
    result: '',
  };
}

/**
 * Computes the states of nodes. It keeps the last state, so that stepping forward on one node
 * replays only new records.
 */
export class NodeStates {
  readonly #run: Run;
  readonly #lease: number;
  #node = -1;
  #index = 0;
  #state: NodeState = initialState();

  constructor(run: Run, lease: number) {
    this.#run = run;
    this.#lease = lease;
  }

  /** Returns the state of `node` after `record`. The next call may mutate the result. */
  after(node: number, record: number): NodeState {
    // An operation on the store is recorded at the node that requests it, so the store's state
    // needs all records.
    const isStore = nodeName(this.#run, node) === 'store';
    const list = isStore ? null : (this.#run.ofNode[node] ?? new Uint32Array());
    const last =
      this.#index === 0 ? -1 : list === null ? this.#index - 1 : (list[this.#index - 1] ?? -1);
    if (node !== this.#node || last > record) {
      this.#node = node;
      this.#index = 0;
      this.#state = initialState();
    }
    const length = list === null ? this.#run.count : list.length;
    while (this.#index < length) {
      const next = list === null ? this.#index : (list[this.#index] ?? 0);
      if (next > record) break;
      if (!isStore || nodeName(this.#run, this.#run.node[next]) === 'store') this.#apply(next);
      if (isStore) this.#applyToStore(next);
      this.#index++;
    }
    return this.#state;
  }

  #apply(record: number): void {
    const run = this.#run;
    const state = this.#state;
    const [event, what, fate] = shapeOf(run, record);
    const subject = textOf(run, run.subject[record]);
    const detail = textOf(run, run.detail[record]);
    const at = run.at[record] ?? 0;
    const value = run.value[record] ?? 0;
    const attempt = run.attempts[run.subject[record] ?? 0];
    switch (event) {
      case 'started':
        this.#start(value);
        return;
      case 'stopped':
        state.up = false;
        state.paused = false;
        state.running.clear();
        return;
      case 'paused':
      case 'resumed':
        state.paused = event === 'paused';
        return;
      case 'fault':
        if (what === 'crash' && fate === 'wiped') state.held.clear();
        return;
      case 'sent':
        if (what === 'heartbeat') state.heartbeats.set(subject, at);
        if (what === 'report') this.#doing(subject, `finished (${detail}), awaiting ack`, at);
        return;
      case 'delivered':
        if (what === 'assign')
          this.#doing(subject, attempt?.kind === 'reduce' ? 'shuffling' : 'assigned', at);
        else if (what === 'epoch-notice') state.epoch = value;
        else this.#receive(what, subject, detail);
        return;
      case 'began':
        this.#begin(what, subject, at);
        return;
      case 'completed':
        if (detail === 'mapped') state.held.add(subject);
        return;
      case 'dropped':
        if (what === 'discard') state.held.delete(subject);
        else state.running.delete(subject);
        return;
      case 'epoch':
        state.epoch = value;
        return;
      case 'journal':
        for (const entry of entriesOf(run, record)) this.#journal(entry);
        return;
      case 'scoreboard':
        state.scoreboard.set(nodeName(run, run.peer[record]), what);
        return;
      case 'job-completed':
        state.result = detail;
        return;
      default:
        return;
    }
  }

  /**
   * Resets the state for a new process of the node. Only the map outputs survive, since they are on
   * disk.
   */
  #start(incarnation: number): void {
    const { held } = this.#state;
    this.#state = initialState();
    for (const attempt of held) this.#state.held.add(attempt);
    this.#state.up = true;
    this.#state.incarnation = incarnation;
  }

  #receive(what: string, subject: string, detail: string): void {
    const state = this.#state;
    switch (what) {
      case 'register-response':
        if (detail === 'registered') state.member = true;
        return;
      case 'heartbeat-response': {
        const sent = state.heartbeats.get(subject);
        if (sent === undefined) return;
        state.leaseUntil = Math.max(state.leaseUntil ?? 0, sent + this.#lease);
        // Bound the memory. Responses to old heartbeats no longer matter.
        if (state.heartbeats.size > 64) state.heartbeats.clear();
        return;
      }
      case 'report-ack':
        state.running.delete(subject);
        return;
      case 'job-status':
        state.jobStatus = detail;
        return;
      default:
        return;
    }
  }

  #begin(what: string, subject: string, at: number): void {
    if (what === 'run-map') this.#doing(subject, 'mapping', at);
    else if (what === 'run-reduce') this.#doing(subject, 'reducing', at);
    else if (what === 'fetch') this.#doing(subject, 'shuffling', at);
    else if (what === 'store' && this.#state.running.has(subject)) {
      this.#doing(subject, 'uploading', at);
    }
  }

  #doing(attempt: string, doing: string, at: number): void {
    const known = this.#state.running.get(attempt);
    if (known === undefined) this.#state.running.set(attempt, { attempt, doing, since: at });
    else known.doing = doing;
  }

  #journal({ kind, subject }: ReportedEntry): void {
    const state = this.#state;
    const attempt = this.#run.attempts[subject];
    const task = `${attempt?.task} ${attempt?.job}`;
    state.journaled++;
    if (kind === 'map-committed') state.committedMaps.add(task);
    if (kind === 'part-committed') state.committedParts.add(task);
    if (kind === 'job-outcome' || kind === 'job-ended') state.outcome = textOf(this.#run, subject);
  }

  #applyToStore(record: number): void {
    const run = this.#run;
    const state = this.#state;
    const [event, operation] = shapeOf(run, record);
    if (event !== 'store' || textOf(run, run.detail[record]) !== 'ok') return;
    const subject = textOf(run, run.subject[record]);
    switch (operation) {
      case 'upload':
        state.uploads.add(subject);
        return;
      case 'publish':
        state.uploads.delete(subject);
        state.parts.add(subject);
        return;
      case 'make-success':
        state.success = true;
        return;
      case 'delete-temporary':
        state.uploads.clear();
        return;
      case 'delete-output':
        state.parts.clear();
        state.success = false;
        return;
      default:
        return;
    }
  }
}
