// Renders a simulated or real run as an HTML report, a simulated one as a Perfetto trace, and the
// dashboard of a live cluster.
export { chromeEvents } from './chrome-trace/events.ts';
export { encodeRealRun } from './write/encode-real-run.ts';
export type { RealAttempt, RealEvent, RealRun } from './write/encode-real-run.ts';
export { encodeRun, type ReportRun } from './write/encode-run.ts';
export type { ClusterSnapshot, ClusterView, ErrorView, JobView } from './format/cluster.ts';
export { describeFaultCost } from './format/fault-cost.ts';
export type {
  EncodedRun,
  GraphNode,
  LabeledText,
  Report,
  ReportedOperators,
  ReportedProblem,
  ScheduleTimes,
} from './format/report.ts';
export { renderDashboard, renderReport, REPORT_SIGNATURE } from './write/html.ts';
