/**
 * The public API of the simulator. Start with `simulate()` for a MapReduce job, or with
 * `simulateMachines()` for a protocol of your own.
 */

// Simulating a MapReduce job.
export { EXCUSES } from './checkers/fault-excuses.ts';
export type { Check } from './checkers/index.ts';
export type { ClusterConfig } from './cluster/config.ts';
export {
  formatLatency,
  type Latency,
  networkWithLatency,
  parseLatency,
} from './cluster/latency.ts';
export { scheduleSeed } from './kernel/random.ts';
export { readRecords } from './oracle/read.ts';
export type { ScheduleProgress, SimulationOptions } from './run/options.ts';
export type { Figures, SimulationResult, TaskTotals } from './run/result.ts';
export type { RunAhead, SchedulePool, ScheduleSummary } from './run/run-schedules.ts';
export { DEFAULT_TASK_TIMEOUT_MS, runAhead, simulate } from './run/simulate.ts';
export { SIMULATION_LIMITS } from './run/thread-limits.ts';
export { splitsOf } from './workload/job-workload.ts';
export { referenceWorkload } from './workload/reference/workload.ts';

// Faults and knobs.
export { describeFaultEnd, describeFault } from './cluster/faults/describe.ts';
export { FAULT_KINDS, type Fault, type FaultKind } from './cluster/faults/fault.ts';
export type { FaultGenerator } from './cluster/faults/generator.ts';
export { type WorkloadSize, parseFaults } from './cluster/faults/parse.ts';
export { type Knobs, describeKnobs, NO_KNOBS } from './cluster/knobs.ts';
export type { BaseFault } from './faults/fault.ts';
export { swarmKnobs } from './search/swarm/swarm-knobs.ts';
export { createSwarm } from './search/swarm/first-schedule.ts';
export { swarmFaults } from './search/swarm/swarm.ts';

// Observing a run.
export { CLIENT, PRIMARY, replicaIndex, replicaNode, SUCCESSOR } from './cluster/nodes.ts';
export type { Adoption, WorldView } from './cluster/observer.ts';
export type { Observer } from './cluster/protocol.ts';
export type { TimelineLine } from './kernel/timeline.ts';
export type { TaskProgress } from './trace/progress.ts';
export type { TraceEvent } from './trace/tracer.ts';

// Shrinking a failure.
export { shrink, type ShrinkResult } from './search/shrink/shrink.ts';

// Finding nondeterminism in a job.
export { checkDeterminism, describeDivergence } from './search/determinism/divergence.ts';

// Simulating other protocols.
export {
  type ClientOperation,
  linearizable,
  type SequentialModel,
} from './machines/linearizable.ts';
export type {
  Machine,
  MachineEffectResult,
  MachineEffect,
  MachineOutput,
  NodeContext,
} from './machines/machine.ts';
export {
  type KeyValueCall,
  keyValueModel,
  type RegisterCall,
  registerModel,
} from './machines/models.ts';
export type { MachineFailure, MachinesResult } from './machines/report.ts';
export {
  type MachineChecks,
  type MachinesOptions,
  type MachineWorld,
  simulateMachines,
} from './machines/simulate-machines.ts';
export { describeEntries, type TracedEntry } from './trace/describe.ts';
