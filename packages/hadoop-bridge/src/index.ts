// The public API of the Hadoop bridge.
export type {
  BlockLocation,
  ByteRange,
  ByteSource,
  CreateOptions,
  FileStatus,
  Hdfs,
  OpenOptions,
} from './hdfs/hdfs.ts';
export type { HdfsOptions, RetryConfig, TlsOptions } from './hdfs/options.ts';
export { npmWebHdfs } from './hdfs/npm-webhdfs.ts';
export { statusOrNull } from './hdfs/exists.ts';
export { findPaths } from './input/find-inputs.ts';
export { removePath } from './hdfs/remove.ts';
export { hdfsEnvironment, createHdfsResolver, type ResolvedHdfsPath } from './hdfs/resolve.ts';
export { getFile, putFile, type Transferred } from './hdfs/transfer.ts';
export { redactUrl } from './conf/redact-url.ts';
export { withKerberosSession } from './security/authenticate.ts';
export { resolveUser } from './security/resolve-user.ts';
export { webHdfs } from './hdfs/webhdfs.ts';
export { hdfsInput, type HdfsInput, type HdfsInputOptions } from './input/hdfs-input.ts';
export type { PortableBundle } from '@lisping/bundle';
export { bundleForHadoop } from './streaming/bundle.ts';
export { checkCluster, type DoctorOptions, type DoctorRun } from './doctor/doctor.ts';
export type { Check } from './doctor/check.ts';
export {
  planStreaming,
  PROGRAM_NAME,
  type StreamingOptions,
  type StreamingPlan,
} from './streaming/plan.ts';
export { readHeaders } from './submit/headers.ts';
export { buildProgram } from './streaming/program.ts';
export type { TaskFailure } from './streaming/reporter.ts';
export { runDelegatedTask, type DelegatedTask } from './streaming/task.ts';
export { jobCounters } from './submit/output/counters.ts';
export { submit } from './submit/submit.ts';
export type {
  SubmissionState,
  Pass,
  Submission,
  SubmitEvent,
  SubmitOptions,
  SubmitResult,
} from './submit/submit.ts';
