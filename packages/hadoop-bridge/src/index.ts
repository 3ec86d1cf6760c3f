// The exports of @lisping/hadoop-bridge.
export { Submission } from './submit/submission.ts';
export { assertNoFileUrl, toClusterInput } from './submit/hdfs-location.ts';
export { interruptedEarly } from './submit/interruption.ts';
export type { LocalPasses, SubmitEvent } from './submit/options.ts';
export type { SubmitResult, SubmittedPass } from './submit/result.ts';
export { bundleForHadoop } from './streaming/bundle.ts';
export { checkCluster, type DoctorOptions } from './doctor/doctor.ts';
export type { Check } from './doctor/check.ts';

// For the tools that run Streaming jobs without YARN.
export { planStreaming, PROGRAM_NAME } from './streaming/plan.ts';
export { encodeManifest } from './streaming/manifest.ts';
export { inputModeOf } from './streaming/wire-format.ts';
export { buildProgram } from './streaming/program.ts';
export { runDelegatedTask, type DelegatedTask } from './streaming/task.ts';
export { jobCounters } from './submit/output/counters.ts';
export type { HdfsPart } from './submit/output/parts.ts';
export type { Via } from './submit/route.ts';
