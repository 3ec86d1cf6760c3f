// The entry point `lisping/job`. It exports only what a job file needs, which keeps bundles small.
export {
  count,
  emitRange,
  exactSum,
  int,
  job,
  json,
  max,
  min,
  pipeline,
  sortableInt,
  sortableNumber,
  sum,
  text,
  tuple,
} from '@lisping/core';
export type {
  Codec,
  Context,
  Emit,
  EmitOutput,
  Fold,
  FoldDefinition,
  InputFormat,
  Job,
  MapContext,
  OutputFormat,
  Pipeline,
} from '@lisping/core';
export { bytes, csv, jsonLines, keyValue, lineBlocks, lines, wholeFiles } from '@lisping/formats';
