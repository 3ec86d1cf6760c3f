/**
 * Deterministic simulation testing for a user's own protocol, with the same kernel, fault injection
 * and shrinking that test the MapReduce protocol.
 */
import { LispingError, requireInteger } from '@lisping/core';
import type { Microseconds } from '@lisping/core/protocol';
import { parseSchedule } from '../faults/parse.ts';
import { suggest } from '../faults/target.ts';
import { differsOnlyByDateClass, withOtherDateAndLocale } from '../kernel/date-and-locale.ts';
import { BASE_FAULT_KINDS, type BaseFault, type BaseFaultKind } from '../faults/fault.ts';
import { EventQueue } from '../kernel/event-queue.ts';
import { findFirstDifference } from '../kernel/first-difference.ts';
import { scheduleSeed } from '../kernel/random.ts';
import { WorldMemory } from '../kernel/world.ts';
import { UserKeys, type UserProtocol } from './protocol.ts';
import type { MachineFactory, MachineEffect, MachineOutput } from './machine.ts';
import type { Latency } from './host.ts';
import { formatReport, type MachineFailure, type MachinesResult } from './report.ts';
import { MachineRun, type MachineOutcome, type RunConfig, type Violation } from './run.ts';
import { shrinkSchedule } from './shrink.ts';
import { CHECK_OPTIONS, isCheck, type Checks, type View } from './checks.ts';
import type { ClientOperation } from './linearizable.ts';
import { Recording } from './timeline/recording.ts';
import type { MachineTimeline } from './timeline/timeline.ts';
import { machineSwarm, type Schedule } from './swarm/swarm.ts';
import { TriggerLog, type Trigger } from './swarm/triggers.ts';
import { Totals } from './totals.ts';
import { faultSchemaFor } from './fault-schema.ts';

/** For each node name, the factory of its machine. */
type Nodes = Readonly<Record<string, MachineFactory>>;

/** The type of the values that these nodes' machines output. */
type OutputOf<Of extends Nodes> = ReturnType<Of[keyof Of]>['effects'][number] extends infer Effect
  ? Effect extends Extract<MachineEffect, { readonly kind: 'output' }>
    ? Effect['value']
    : never
  : never;

/**
 * The type of a field of these nodes' `call` or `return` effects. A server leaves it `unknown`,
 * which is ignored.
 */
type Recorded<Of extends Nodes, Field extends string> = ReturnType<
  Of[keyof Of]
>['effects'][number] extends infer Effect
  ? Effect extends Readonly<Record<Field, infer Value>>
    ? unknown extends Value
      ? never
      : Value
    : never
  : never;

/** The state of the system as a check sees it. */
export interface MachineWorld<Of extends Nodes = Nodes> {
  /** World time in microseconds. */
  readonly now: Microseconds;
  /** The node's current machine, or null while the node is down. Do not modify it. */
  readonly machine: <Name extends keyof Of & string>(name: Name) => ReturnType<Of[Name]> | null;
  /** The node's durable state, whether the node is up or down. */
  readonly disk: (name: keyof Of & string) => ReadonlyMap<string, unknown>;
  /** The values of all `output` effects so far, in order. */
  readonly outputs: readonly MachineOutput<OutputOf<Of>>[];
  /**
   * The calls that the clients have recorded so far, in the order in which they began. It includes
   * those without a response.
   */
  readonly history: readonly ClientOperation<Recorded<Of, 'input'>, Recorded<Of, 'output'>>[];
}

/**
 * Checks by name. A check returns true if its property holds. Otherwise it returns false or,
 * preferably, a description of the violation. A check that keeps state is written as `{ perRun }`.
 * That function is called at the start of every run, and returns the check.
 */
export type MachineChecks<Of extends Nodes> = Readonly<
  Record<
    string,
    | ((world: MachineWorld<Of>) => boolean | string)
    | { readonly perRun: () => (world: MachineWorld<Of>) => boolean | string }
  >
>;

/** The options of {@link simulateMachines}. Times are integer microseconds of virtual time. */
export interface MachinesOptions<Of extends Nodes> {
  /** For each node name, the factory that creates its machine at every start. */
  readonly nodes: Of;
  /** Any string. It determines all random choices. */
  readonly seed: string;
  /** The number of schedules to run. The simulation stops at the first failure. [default: 1] */
  readonly schedules?: number;
  /**
   * `'swarm'` alternates between a few faults that are aimed at events, and storms of many. An
   * array is used for every schedule. A function generates the faults from each schedule's seed.
   * [default: `'none'`]
   */
  readonly faults?:
    'none' | 'swarm' | readonly BaseFault[] | ((seed: string) => readonly BaseFault[]);
  /** Fault kinds that the swarm must not generate, because the system does not tolerate them. */
  readonly without?: readonly BaseFaultKind[];
  /** Nodes into which the swarm injects no node faults. Their links still get faults. */
  readonly spare?: readonly (keyof Of & string)[];
  /**
   * The length of the fault phase. The swarm's faults begin within it, and healing waits for its
   * end. After healing, the run continues for the same time so that delayed packets arrive.
   * [default: 10 s]
   */
  readonly duration?: Microseconds;
  /**
   * The time within which all `eventually` checks must hold together. It starts `duration` after
   * healing. [default: 60 s]
   */
  readonly timeout?: Microseconds;
  /** The latency of a message. [default: `{ base: 500, jitter: 1000 }`] */
  readonly network?: Latency;
  /** The latency of a disk read or write. [default: `{ base: 1000, jitter: 2000 }`] */
  readonly disk?: Latency;
  /**
   * A schedule fails as nonterminating after this many events. If its faults outlast `duration`,
   * the limit grows in proportion. [default: 100,000]
   */
  readonly maxEvents?: number;
  /** Safety checks, evaluated after every event. */
  readonly always?: MachineChecks<Of>;
  /** Liveness checks. The run ends when all of them hold after healing. */
  readonly eventually?: MachineChecks<Of>;
  /** Checks on the whole history, such as linearizability, evaluated once at the end. */
  readonly atEnd?: MachineChecks<Of>;
  /**
   * Goals: situations that the schedules must reach for a pass to mean something, such as a change
   * of leader. They are evaluated after every event. If a goal is true in no schedule, the verdict
   * is `inconclusive`.
   */
  readonly sometimes?: MachineChecks<Of>;
  /** Runs every schedule twice and fails if the runs differ. [default: true] */
  readonly twice?: boolean;
}

/** The valid option names, for callers without type checking. */
const OPTIONS: Readonly<Record<keyof MachinesOptions<Nodes>, true>> = {
  nodes: true,
  seed: true,
  schedules: true,
  faults: true,
  without: true,
  spare: true,
  duration: true,
  timeout: true,
  network: true,
  disk: true,
  maxEvents: true,
  always: true,
  eventually: true,
  atEnd: true,
  sometimes: true,
  twice: true,
};

const DETERMINISM_CHECK = 'the run is deterministic';
/** Most protocols have few fixed timers, such as a heartbeat and a retry. Each lane has a cost. */
const TIMER_LANES = 2;

/**
 * Runs a system of state machines under fault schedules. At the first schedule that fails a check,
 * it shrinks the faults to a minimal list and returns a timeline of the failure.
 *
 * @throws LISPING_E_FAULTS_FILE if a fault is invalid for these nodes.
 * @throws LISPING_E_USAGE if an option is unknown or invalid.
 *
 * @example
 * const { verdict, report } = simulateMachines({
 *   nodes: { ping: () => new Ping('pong'), pong: () => new Echo() },
 *   seed: 'a',
 *   schedules: 1000,
 *   faults: 'swarm',
 *   eventually: { 'ping gets a reply': (world) => world.machine('ping')?.gotReply === true },
 * });
 */
export function simulateMachines<const Of extends Nodes>(
  options: MachinesOptions<Of>,
): MachinesResult {
  return new MachineSimulation(options).run();
}

class MachineSimulation<Of extends Nodes> {
  private readonly options: MachinesOptions<Of>;
  private readonly config: RunConfig;
  private readonly memory = new WorldMemory<UserProtocol>(
    new UserKeys(),
    new EventQueue(TIMER_LANES),
  );
  private readonly names: readonly string[];
  /** The swarm aims its next fault at the events of this run. */
  private lastRun: { readonly schedule: Schedule; readonly log: TriggerLog } | null = null;

  constructor(options: MachinesOptions<Of>) {
    this.options = options;
    this.names = Object.keys(options.nodes);
    this.config = {
      nodes: options.nodes,
      duration: options.duration ?? 10_000_000,
      timeout: options.timeout ?? 60_000_000,
      maxEvents: options.maxEvents ?? 100_000,
      network: options.network ?? { base: 500, jitter: 1_000 },
      disk: options.disk ?? { base: 1_000, jitter: 2_000 },
      always: checksFor(options.always),
      eventually: checksFor(options.eventually),
      atEnd: checksFor(options.atEnd),
      sometimes: checksFor(options.sometimes),
    };
  }

  run(): MachinesResult {
    this.validate();
    const { schedules = 1, twice = true } = this.options;
    const totals = new Totals(Object.keys(this.config.sometimes));
    let failure: MachineFailure | null = null;
    const generated = this.generateSchedules();
    for (let schedule = 0; schedule < schedules && failure === null; schedule++) {
      const next = generated.next().value;
      const { seed, faults } = next;
      // A machine's lazily initialized module state changes only the very first run, which a rerun
      // could not record.
      const { outcome, recording } = this.runSchedule(next, twice && schedule === 0);
      totals.add(outcome);
      failure = this.checkDeterminism({ seed, faults, schedule }, outcome, recording);
      if (outcome.violation !== null)
        failure ??= this.shrinkFailure(seed, faults, outcome, schedule);
    }
    const result = totals.toResult(failure);
    return { ...result, report: formatReport(result, this.checkNames(), twice) };
  }

  private validate(): void {
    const { schedules = 1, seed } = this.options;
    if (this.names.length === 0) throw usage('"nodes" is empty', 'Add at least one node.');
    if (typeof seed !== 'string')
      throw usage('"seed" must be a string', "Pass, for example, seed: 'a'.");
    requireInteger('schedules', schedules, 1);
    const { duration, timeout, maxEvents } = this.config;
    requireInteger('duration', duration, 1);
    requireInteger('timeout', timeout, 0);
    if (maxEvents !== Infinity) requireInteger('maxEvents', maxEvents, 1);
    for (const name of ['network', 'disk'] as const) {
      requireInteger(`${name}.base`, this.config[name].base, 0);
      requireInteger(`${name}.jitter`, this.config[name].jitter, 0);
    }
    this.validateOptionNames();
    this.validateNames();
  }

  /** A misspelled option would silently disable its checks. */
  private validateOptionNames(): void {
    for (const name of Object.keys(this.options)) {
      if (Object.hasOwn(OPTIONS, name)) continue;
      throw usage(`Unknown option "${name}"`, suggest(name, Object.keys(OPTIONS), 'options'));
    }
    for (const name of CHECK_OPTIONS) {
      const checks: unknown = this.options[name] ?? {};
      const isRecord = typeof checks === 'object' && checks !== null;
      if (isRecord && Object.values(checks).every(isCheck)) continue;
      throw usage(
        `"${name}" must be an object of functions`,
        `Write ${name}: { 'name of the check': (world) => … }.`,
      );
    }
  }

  /** Validates the names of the nodes, and the names in `spare` and `without`. */
  private validateNames(): void {
    const { spare = [], without = [] } = this.options;
    for (const name of this.names) {
      if (name === '' || name === '*' || name.includes('->') || name.includes(',')) {
        throw usage(
          `Invalid node name ${JSON.stringify(name)}`,
          'Use a nonempty name that is not "*" and contains neither "->" nor ",". Fault targets reserve these.',
        );
      }
    }
    for (const name of spare) {
      if (this.names.includes(name)) continue;
      throw usage(`Unknown node "${name}" in "spare"`, suggest(name, this.names, 'nodes'));
    }
    for (const kind of without) {
      if (BASE_FAULT_KINDS.includes(kind)) continue;
      throw usage(
        `Unknown fault kind "${kind}" in "without"`,
        suggest(kind, BASE_FAULT_KINDS, 'kinds'),
      );
    }
  }

  private checkNames(): readonly string[] {
    const { always, eventually, atEnd } = this.config;
    return [always, eventually, atEnd].flatMap((checks) => Object.keys(checks));
  }

  /** Yields schedules without end. */
  private *generateSchedules(): Generator<Schedule, never> {
    const { seed, faults = 'none', without = [], spare = [] } = this.options;
    if (faults === 'swarm')
      return yield* machineSwarm({
        seed,
        without,
        spare,
        nodes: this.names,
        duration: this.config.duration,
        diskLatency: this.config.disk.base + this.config.disk.jitter,
        timerMax: this.config.duration + this.config.timeout,
        logOf: (schedule) => this.logOf(schedule),
      });
    const given = faults === 'none' ? [] : faults;
    for (let index = 0; ; index++) {
      const ownSeed = scheduleSeed(seed, index);
      const list = typeof given === 'function' ? given(ownSeed) : given;
      yield { seed: ownSeed, faults: parseSchedule(list, faultSchemaFor(this.names)) };
    }
  }

  /**
   * Returns the events of a schedule. It runs the schedule, unless that was the last one to run.
   */
  private logOf(schedule: Schedule): TriggerLog {
    if (this.lastRun?.schedule === schedule) return this.lastRun.log;
    const run = this.createRun(schedule.seed, schedule.faults);
    const log = this.startLog(schedule, run);
    run.run([log]);
    return log;
  }

  private startLog(schedule: Schedule, run: MachineRun): TriggerLog {
    const log = new TriggerLog(run.names, this.config.duration);
    this.lastRun = { schedule, log };
    return log;
  }

  private runSchedule(
    schedule: Schedule,
    shouldRecord: boolean,
  ): { outcome: MachineOutcome; recording: Recording | null } {
    const run = this.createRun(schedule.seed, schedule.faults);
    const log = schedule.isProbe === true ? this.startLog(schedule, run) : null;
    const recording = shouldRecord ? new Recording(run.names, run.view) : null;
    const outcome = run.run([log, recording].filter((observer) => observer !== null));
    return { outcome, recording };
  }

  private createRun(seed: string, faults: readonly BaseFault[]): MachineRun {
    return new MachineRun(this.config, this.memory, seed, faults);
  }

  private outcomeOf(seed: string, faults: readonly BaseFault[]): MachineOutcome {
    return this.createRun(seed, faults).run([]);
  }

  private triggersOf(seed: string, faults: readonly BaseFault[]): readonly Trigger[] {
    const run = this.createRun(seed, faults);
    const log = new TriggerLog(run.names, Infinity);
    run.run([log]);
    return log.triggers;
  }

  // ------------------------------------------------------------------ failures

  /**
   * Reruns the schedule. Nondeterminism invalidates every other result, so it is reported first.
   */
  private checkDeterminism(
    { seed, faults, schedule }: Pick<MachineFailure, 'seed' | 'faults' | 'schedule'>,
    outcome: MachineOutcome,
    recording: Recording | null,
  ): MachineFailure | null {
    if (this.options.twice === false) return null;
    const { events, violation } = outcome;
    const run = (): MachineOutcome => this.outcomeOf(seed, faults);
    const areEqual = (a: MachineOutcome, b: MachineOutcome): boolean =>
      a.hash === b.hash && isSame(a.violation, b.violation);
    const again = withOtherDateAndLocale(run);
    if (areEqual(outcome, again)) return null;
    if (differsOnlyByDateClass(run, { plain: outcome, shifted: again }, areEqual)) return null;
    const first = recording?.toTimeline() ?? this.recordRun(seed, faults).timeline;
    const second = withOtherDateAndLocale(() => this.recordRun(seed, faults)).timeline;
    const index = findFirstDifference(first.entries.map(exactLine), second.entries.map(exactLine));
    const at = (first.entries[index ?? 0] ?? first.entries.at(-1))?.at ?? 0;
    const detail =
      index === null
        ? describeHiddenDifference(violation, again.violation)
        : `first run "${exactLine(first.entries[index])}", second run "${exactLine(second.entries[index])}"`;
    return {
      check: DETERMINISM_CHECK,
      detail,
      schedule,
      seed,
      faults,
      timeline: first.format({ name: DETERMINISM_CHECK, detail, at, isLiveness: false }),
      fullTimeline: first.formatAll(),
      events,
      original: { events, faults: faults.length },
    };
  }

  private shrinkFailure(
    seed: string,
    faults: readonly BaseFault[],
    { violation, events }: MachineOutcome,
    schedule: number,
  ): MachineFailure {
    const check = violation?.name ?? '';
    const shrunk = shrinkSchedule(
      { seed, faults },
      check,
      {
        outcomeOf: (candidate) => this.outcomeOf(candidate.seed, candidate.faults),
        triggersOf: (candidate) => this.triggersOf(candidate.seed, candidate.faults),
      },
      faultSchemaFor(this.names),
    );
    const { timeline, outcome } = this.recordRun(shrunk.seed, shrunk.faults);
    return {
      check,
      detail: outcome.violation === null ? NOT_REPRODUCED : outcome.violation.detail,
      schedule,
      seed: shrunk.seed,
      faults: shrunk.faults,
      timeline: outcome.violation === null ? [] : timeline.format(outcome.violation),
      fullTimeline: timeline.formatAll(),
      events: outcome.events,
      original: { events, faults: faults.length },
    };
  }

  private recordRun(
    seed: string,
    faults: readonly BaseFault[],
  ): { timeline: MachineTimeline; outcome: MachineOutcome } {
    const run = this.createRun(seed, faults);
    const recording = new Recording(run.names, run.view);
    const outcome = run.run([recording]);
    return { timeline: recording.toTimeline(), outcome };
  }
}

const NOT_REPRODUCED =
  'the failure did not reproduce, so a machine or the check depends on something other than the seed';

function isSame(one: Violation | null, other: Violation | null): boolean {
  return one?.name === other?.name && one?.detail === other?.detail;
}

/** Describes two runs that differ although their timelines are equal. */
function describeHiddenDifference(one: Violation | null, other: Violation | null): string {
  return isSame(one, other)
    ? 'two runs differ in the truncated end of a long value, or in state that is initialized lazily and outlives a run'
    : `first run ${describeOutcome(one)}, second run ${describeOutcome(other)}`;
}

function describeOutcome(violation: Violation | null): string {
  if (violation === null) return 'passed';
  return `violated "${violation.name}"${violation.detail === '' ? '' : ` (${violation.detail})`}`;
}

function usage(problem: string, hint: string): LispingError {
  return new LispingError('LISPING_E_USAGE', `simulateMachines(): ${problem}`, { hint });
}

function exactLine(line: MachineTimeline['entries'][number] | undefined): string {
  return line === undefined ? '(end of run)' : `${line.node} ${line.exactText}`;
}

/** The view holds the machines and outputs of exactly these nodes, which justifies the cast. */
function checksFor<Of extends Nodes>(checks: MachineChecks<Of> = {}): Checks<View> {
  return checks as Checks<never> as Checks<View>;
}
