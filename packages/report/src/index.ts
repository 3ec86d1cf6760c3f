// Renders the trace of a simulated run as an HTML report or as a Perfetto trace, and the
// dashboard of a live cluster.
export { chromeEvents } from './chrome-trace/events.ts';
export { encodeRun, type ReportRun } from './write/encode-run.ts';
export type { ClusterSnapshot, ClusterView, JobView } from './format/cluster.ts';
export type { EncodedRun, LabeledText, ReportedProblem } from './format/report.ts';
export { renderDashboard, renderReport, REPORT_SIGNATURE } from './write/html.ts';
