// Lets the driver find out whether a `tryMap` rejects all rows of a file. No task can tell, since a
// file may have several splits (core/src/records/input/valid-records.ts).
//
// For `read(…).filter(f).tryMap(g)`, the driver gets a format that runs `f` and `g` as it reads. A
// row for which `g` returns is a valid record, and one for which `g` throws is a malformed one.
import {
  adaptParsers,
  assert,
  isLispingError,
  validRecordsOf,
  withOverrides,
  type FormatContext,
  type InputFormat,
  type MapContext,
  type ProgramHost,
} from '@lisping/core';
import type { Node, StepNode } from '../logical/nodes.ts';
import type { Branch } from '../planner/pass.ts';
import type { Push } from './operator.ts';
import { isAccepted, type Outcome } from './try-map.ts';

/** Opens a step in front of `push`, outside any task. */
type OpenStep = (node: StepNode, push: Push, context: MapContext) => Push;

/** The steps that can run outside a task, because they need nothing but their row. */
const SELF_CONTAINED: readonly Node['kind'][] = [
  'map',
  'flatMap',
  'updateWhere',
  'filter',
  'keyFilter',
  'select',
  'drop',
  'expect',
  'outcome',
  'tryMap',
];

/**
 * Returns the format of a branch, with `validRecords` if its rows reach a `tryMap` straight from
 * their file.
 */
export function withTriedRows(
  format: InputFormat<unknown>,
  { source, steps }: Branch,
  host: ProgramHost,
  openStep: OpenStep,
): InputFormat<unknown> {
  const all = steps.map(({ node }) => node);
  const nodes = all.slice(0, all.findIndex(({ kind }) => kind === 'tryMap') + 1);
  const last = nodes.at(-1);
  if (source.kind !== 'input' || source.node.kind !== 'read') return format;
  if (last?.kind !== 'tryMap' || last.needsValidRows !== true) return format;
  if (!nodes.every(({ kind }) => SELF_CONTAINED.includes(kind))) return format;
  // A tryMap() that repairs the rejected records of a tryRead() may well fail on all of them.
  if ([source.node, ...nodes].some((node) => 'keeps' in node && node.keeps === 'rejected'))
    return format;

  const records = validRecordsOf(source.node.format) ?? source.node.format;
  const validRecords = adaptParsers(records, ({ emit, context }, file) => {
    const input = { file, offset: 0 };
    const judge: Push = (row) => {
      const outcome = row as Outcome; // the last step is the tryMap
      if (isAccepted(outcome)) return emit(row, input.offset);
      context.warn('LISPING_W_MALFORMED_RECORD', () => ({
        message: `tryMap() rejected the row at byte ${input.offset}: ${outcome.reason}`,
      }));
    };
    const rowContext = createContext(host, context, input);
    const push = nodes.reduceRight((next, node) => openStep(node, next, rowContext), judge);
    return {
      context,
      emit(record, offset) {
        input.offset = offset;
        try {
          push(record);
        } catch (error) {
          if (!isLispingError(error)) throw error;
          // The tasks have succeeded, so the steps lack something here, such as a remote side file.
          // The file then counts as valid. This also passes on the error that ends the reading.
          emit(record, offset);
        }
      },
    };
  });
  return withOverrides(format, { validRecords });
}

/** Returns the members of a task's context that the steps use. It counts nothing. */
function createContext(
  { parameter }: ProgramHost,
  { base, sideFile }: FormatContext,
  input: MapContext['input'],
): MapContext {
  assert(parameter !== undefined && sideFile !== undefined, 'the driver reads the file');
  const context: Partial<MapContext> = {
    parameter,
    file: sideFile,
    input,
    base: () => base,
    counter() {},
  };
  return context as MapContext; // the steps use no other member
}
