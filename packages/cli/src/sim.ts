/**
 * The deterministic simulator, for testing a protocol of your own. Start with
 * {@link simulateMachines}. To simulate a MapReduce job, use `lisping/testing` instead.
 *
 * @module lisping/sim
 */
export { keyValueModel, linearizable, registerModel, simulateMachines } from '@lisping/sim';
export type {
  BaseFault,
  ClientOperation,
  KeyValueCall,
  Machine,
  MachineChecks,
  MachineEffect,
  MachineEffectResult,
  MachineFailure,
  MachineOutput,
  MachinesOptions,
  MachinesResult,
  MachineWorld,
  NodeContext,
  RegisterCall,
  SequentialModel,
} from '@lisping/sim';
