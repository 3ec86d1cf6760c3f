// The exports of @lisping/core: first the job API, then the API for hosts.
export { bytesCodec } from './codec/bytes.ts';
export type { BuiltInCodec, Codec } from './codec/codec.ts';
export { deepEqual } from './codec/deep-equal.ts';
export { int } from './codec/int.ts';
export { json } from './codec/json.ts';
export { sortableInt } from './codec/sortable-int.ts';
export { sortableNumber } from './codec/sortable-number.ts';
export { text } from './codec/text.ts';
export { tuple } from './codec/tuple.ts';
export { count } from './fold/count.ts';
export { exactSum, type ExactTotal } from './fold/exact-sum.ts';
export { max, min } from './fold/min-max.ts';
export { type Fold, type FoldDefinition } from './fold/fold.ts';
export { sum } from './fold/sum.ts';
export {
  type AnyCombine,
  type AnyJob,
  asJob,
  isJob,
  type Mapper,
  type ProgramKind,
  type Result,
  inputNameOf,
  withInput,
} from './job/any-job.ts';
export type { Context, MapContext, TotalsSink } from './job/context.ts';
export { emitRange } from './job/emit-range.ts';
export type { Emit, EmitOutput } from './job/functions.ts';
export { job, type Job } from './job/job.ts';
export type { CarriedInput, DroppingOperator } from './plan/program.ts';
export { rejectArrayUse, rejectEnumeration } from './task/values.ts';
export {
  builtInOutput,
  describeNonOutput,
  isBuiltInOutput,
  isOutputFormat,
  type ColumnsOfSchema,
  type FileSchema,
  type OutputFormat,
  type PartFormatter,
} from './job/output-format.ts';
export { pipeline } from './job/pipeline.ts';

export { archivedIfBinary, inDirectories, listArchive } from './job/archive.ts';
export { foldFunctionsOf } from './plan/waiting-folds.ts';
export type { Auditor, Invocation, RecompileOptions, UserFunction } from './plan/audit.ts';
export {
  asOnlyPass,
  type CompiledPass,
  graph,
  isPipeline,
  linkPass,
  linkPasses,
  type PassDefinition,
  type Pipeline,
} from './plan/graph.ts';
export {
  type FileFormatOutline,
  type InputOutline,
  isDefaultInput,
  outlinePass,
  outlineProgram,
  type PassOutline,
  type ProgramOutline,
} from './plan/outline.ts';
export {
  type CountedBroadcast,
  doesMainWork,
  isSample,
  type OperatorRef,
  type Origin,
  type PartitionColumn,
  type PassDestination,
  type PassLoop,
  type ChainStep,
  type PassChains,
  type PassOperators,
  type PassRole,
} from './plan/pass.ts';
export {
  type AuditedProgram,
  type CompiledProgram,
  compileJobs,
  compilePass,
  compileProgram,
  type DatasetProgram,
  factsOfJobs,
  isOptimized,
  isProgram,
  type JoinRef,
  mainPassesOf,
  type PartitionFilter,
  type PartitionVerdict,
  type MissingPartition,
  type SkipObstacle,
  passAt,
  PASS,
  PROGRAM,
  type ProgramFacts,
  type UpdateFacts,
} from './plan/program.ts';
export {
  counterOf,
  failedRowsCounterOf,
  LOAD_UNIT,
  recordsWritten,
  type Statistic,
  statisticsOf,
} from './exchange/statistics.ts';
export {
  foundCounterOf,
  isPropertyCounter,
  keyTypeCounterOf,
  limitPropertyCounters,
  listUnfoundProperties,
  unfoundCounterOf,
  listZoneRules,
  zoneRulesCounterOf,
  lacksKeyType,
} from './exchange/findings.ts';
export { type Counters, isReservedName, RESERVED_PREFIX } from './exchange/names.ts';
export {
  createAllows,
  instructionsIn,
  instructionsOf,
  type TaskInstructions,
  type KeySample,
  type TrialQuota,
  type ColumnSet,
  withInstructions,
  withoutAllowances,
} from './exchange/instructions.ts';
export { publicCounters } from './exchange/public-counters.ts';
export { warningKindOf, warningsIn } from './exchange/warnings.ts';
export {
  isInOutput,
  type ImpureSource,
  type ProgramHost,
  type SpillFile,
} from './plan/program-host.ts';
export type { FinalShuffle } from './plan/output-parts.ts';
export type { SampleSize } from './exchange/instructions.ts';
export { DECLARATION_SCOPE, declarations, type Declarations } from './plan/declarations.ts';
export {
  type Comparison,
  EXAMPLE_RESULT,
  type FunctionAnalyzer,
  type ResultColumns,
  type RowPosition,
  type RowReads,
  type SourceAnalyzer,
  type ValueOrigin,
} from './analysis/analyzer.ts';
export {
  NOTHING,
  type Projection,
  projectionAt,
  projectionOnto,
  unionOf,
  WHOLE,
} from './analysis/projection.ts';
export type {
  CapturedConstant,
  ColumnComparison,
  Condition,
  ConditionTest,
  FilterAnalysis,
  PassedColumns,
} from './analysis/conditions.ts';
export {
  oppositeOf,
  type AdaptiveJoin,
  type FixedLimit,
  type InputAlternative,
  type JoinSide,
  type JoinBuild,
} from './plan/adaptive-join.ts';
export type { Block } from './codec/codec.ts';
export { RefusedValueError, withPath } from './rows/refused-value.ts';
export {
  copyRow,
  dateAt,
  isDate,
  isRowLike,
  isStruct,
  setProperty,
  validateRow,
} from './rows/row.ts';
export { RowCodec } from './rows/row-codec.ts';
export { showEncodedRow } from './rows/show-row.ts';
export { detach } from './bytes/detach.ts';
export type { RowWriter } from './rows/row-writer.ts';
export { END as KEY_PART_END } from './rows/row-format.ts';
export {
  appendEncoded,
  AS_SPAN,
  AS_STRING,
  borrowsBuffers,
  type Encoded,
  Span,
} from './rows/encoded.ts';
export { fieldNamesOf, KEY_TAGS, keyFormOf, numericTypesOf } from './rows/key-format.ts';
export { decodeKey } from './rows/key-reader.ts';
export { writeKey, writeKeyPart } from './rows/key-writer.ts';
export { blockOf } from './codec/codec.ts';
export { ByteWriter, copyBytes } from './bytes/byte-writer.ts';
export { appendVarint } from './bytes/varint.ts';
export { compareRanges } from './bytes/compare.ts';
export {
  findInfinity,
  mayHaveBigExponent,
  mayHaveBigInteger,
  replaceBigIntegers,
} from './codec/big-integers.ts';
export {
  findJsonStringEnd,
  findJsonTokens,
  JSON_STRING_OR_NUMBER,
  replaceJsonTokens,
} from './codec/json-tokens.ts';
export {
  decimal,
  Decimal,
  type DecimalOperand,
  bigintAtScale,
  digitsOf,
  roundingErrorSign,
  safeAtScale,
  scaleOf,
  unscaledOf,
  fromDouble,
  fromUnscaled,
  isDecimal,
  parseDecimal,
} from './decimal/decimal.ts';
export { hasTooManyDigits, NUMBER_DIGITS_MAX } from './decimal/numeral.ts';
export { classOf, isPlainObject } from './codec/json-check.ts';
export { wireOf } from './codec/wire.ts';
export { packedCodec, type Packing } from './codec/packed.ts';
export { InvalidValueError } from './errors/invalid-value.ts';

export { checksum, hashBytes, hashText, mix32 } from './bytes/checksum.ts';
export { copyOf } from './bytes/copy-of.ts';
export { hashKey } from './bytes/hash.ts';
export { type Decoder, decodeLatin1, decodeUtf8, putUtf8 } from './bytes/native-text.ts';
export { firstInvalidByte, isValidUtf8 } from './bytes/utf8-validate.ts';
export { encodeUtf8, writeUtf8 } from './bytes/utf8-encode.ts';
export {
  compareStrings,
  compareUtf8,
  formatCount,
  formatSeconds,
  parseJson,
  describeLine,
  describeSource,
  isOnlyInLibrary,
  plural,
  quoteRecord,
  shellCommand,
  shellQuote,
  shorten,
  splitSeconds,
} from './strings.ts';
export { Queue } from './queue.ts';
export { withOverrides } from './with-overrides.ts';
export { assert, unreachable } from './errors/assert.ts';
export { causesOf } from './errors/causes.ts';
export { describeThrown, describeValue, isRawJson, recordText } from './errors/describe.ts';
export { errorCode, errorMessage, hasErrorCode } from './errors/error-code.ts';
export { type ErrorCode, ERRORS, isInfrastructureError, isVerdict } from './errors/codes.ts';
export { isSystemError, toLispingError } from './errors/internal-error.ts';
export {
  describePass,
  type ErrorReport,
  errorAt,
  type PassRef,
  isLispingError,
  LispingError,
  JOB_FUNCTIONS,
  type JobFunction,
  type RecordRef,
  type SourceRef,
  usageError,
  withSite,
} from './errors/lisping-error.ts';
export { withMemoryRemedy } from './errors/memory-remedy.ts';
export { notAJobError } from './errors/not-a-job.ts';
export { threwError } from './errors/threw.ts';
export {
  areSimilarNames,
  mayBeRenamed,
  didYouMean,
  nearestName,
  suggestName,
  isTypoOf,
} from './errors/nearest.ts';
export { assertKnownOptions } from './errors/known-options.ts';
export { MAX_PARTS } from './job/validate.ts';
export { requireInteger } from './errors/require-integer.ts';
export {
  type Warning,
  type WarningCode,
  type WarningKind,
  type WarningSeverity,
  createWarning,
  isAboutNodeBuild,
  isAboutProperty,
  isAboutWholeRun,
  LINE_WARNINGS,
  listAllowable,
  nameVariant,
  WARNINGS,
} from './errors/warnings.ts';
export { validRecordsOf } from './input/valid-records.ts';
export {
  type Allowance,
  withoutInput,
  enforceWarnings,
  isAllowed,
  stopError,
  rejectWarnings,
  type WarningPolicy,
} from './errors/warning-policy.ts';
export {
  emptyOutputWarning,
  type NodeBuild,
  nodeBuildWarnings,
  unusedWarnings,
} from './task/job-warnings.ts';
export { CounterSet, sumCounters } from './task/counters.ts';
export { readParameter } from './task/context.ts';
export { partName, passName } from './task/passes.ts';
export {
  type BoundedHost,
  type BoundedMapOutput,
  feedParser,
  type MapFile,
  type MapInput,
  runBoundedMapTask,
  runBoundedReduceTask,
  runMapTask,
  runParser,
  SOURCE_FILE,
} from './task/runner.ts';
export type { ScratchFile } from './task/spill/pre-merge.ts';
export {
  type RunExtent,
  type SegmentInfo,
  type SpillCodec,
  type StoredSegment,
  totalLength,
} from './task/spill/stored-run.ts';
export { cloneValue, plainParts } from './task/map/clone-value.ts';
export { estimateBytes } from './task/map/value-size.ts';
export { checkAllNesting, checkNesting } from './codec/nesting.ts';
export { isDeeperThan, isTangled } from './links.ts';
export type { StreamingOutput } from './task/map/streaming-output.ts';
export { createStreamingMapTask, createMapTask, type MapOutput } from './task/map/map-task.ts';
export { readSource } from './task/map/read-source.ts';
export { PairLineReader } from './task/reduce/pair-line-reader.ts';
export { executeReduce, type ReduceOptions, type ReduceOutput } from './task/reduce/reduce-task.ts';
export { type Segment, segmentSource, type SegmentSource } from './task/segment/segment.ts';
export type { HeapGauge, MapConfig, TaskConfig } from './task/config.ts';
export type {
  ByteRange,
  FormatContext,
  SimilarField,
  InputDirectory,
  InputFormat,
  RangeReader,
  OnRecord,
  OpenSplit,
  RecordParser,
  TableInput,
} from './input/format.ts';
export { adaptParsers } from './input/adapt-parsers.ts';
export type { InputBytes } from './input/input-bytes.ts';
export { type Compression, compressionOf } from './input/compression.ts';
export { feedFile } from './input/feed-file.ts';
export { HEADER_BYTES_MAX, headerOf, longHeaderError } from './input/header.ts';
export { isUrl, splitPathList } from './input/paths/path-list.ts';
export {
  type FileSlice,
  OPEN_COST_BYTES,
  packSplits,
  rangesOf,
  slicesOf,
  splitLength,
  type TaskSlices,
} from './input/pack-splits.ts';
export {
  BLOCK_BYTES_DEFAULT,
  type FileRange,
  type InputFile,
  planSplits,
  type Split,
} from './input/plan-splits.ts';
export {
  checkSideFileName,
  isSideFileOfPass,
  sideFileOfPart,
  sideFileError,
  sideFileSuffix,
} from './job/side-files.ts';
export type { ColumnTest, ColumnTests, ColumnVerdict, RangeTest } from './input/column-tests.ts';
export {
  canUnpack,
  isPackedBase,
  isTableColumns,
  BasePacker,
  unpackBase,
  type PackedBase,
  type WithBase,
} from './input/packed-bases.ts';
export {
  relativePathOf,
  type ColumnRange,
  type ColumnTexts,
  type DeclaredColumns,
  type FileBase,
  type PartitionField,
  type PartitionTransform,
  type TableColumn,
  type TableFile,
  type TableTarget,
  type TextLayout,
} from './input/table-file.ts';
export {
  isRowCounter,
  limitRowCounters,
  rowCountersOf,
  RowCounts,
  rowCountsIn,
  type ProgramOperator,
} from './exchange/row-counts.ts';
export { guards, withGuards, type GuardListener } from './task/guard-listener.ts';
export type { Untyped } from './job/untyped.ts';
