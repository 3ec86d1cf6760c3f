// Links jobs into a graph of passes. Each pass may read inputs of the run and the output of earlier
// passes. `pipeline()` builds a chain, and a single job is a graph of one pass.
import { assert } from '../errors/assert.ts';
import type { AnyJob, Mapper } from '../job/any-job.ts';
import type { Origin, PassDestination, PassLinks } from './pass.ts';

/** A job with its links to the other passes of its program. */
export interface CompiledPass extends AnyJob {
  readonly links: PassLinks;
  /** Present if the values of the job's fold may wait. See `waiting-folds.ts`. */
  readonly mayValuesWait?: true;
}

const PIPELINE: unique symbol = Symbol.for('lisping.pipeline') as never; // cast to unique

/** The jobs of a program with several passes, as `pipeline()` returns them. */
export interface Pipeline {
  readonly [PIPELINE]: true;
  readonly jobs: readonly CompiledPass[];
}

/** A pass, and its place in a graph. */
export interface PassDefinition extends Partial<Omit<PassLinks, 'index' | 'origins'>> {
  readonly job: AnyJob;
  /**
   * The inputs of the pass. If an input has a `mapper`, that mapper parses and maps it in place of
   * `job`.
   */
  readonly inputs: readonly { readonly origin: Origin; readonly mapper?: Mapper }[];
}

/**
 * Links passes into a pipeline, which runs them in the given order. A pass without a `destination`
 * is intermediate.
 *
 * @example
 * graph([
 *   { job: count, inputs: [{ origin: { input: 'books' } }] },
 *   {
 *     job: rank,
 *     inputs: [{ origin: { pass: 0 } }],
 *     destination: { kind: 'output', directory: '' },
 *   },
 * ]);
 */
export function graph(definitions: readonly PassDefinition[]): Pipeline {
  return Object.freeze({ [PIPELINE]: true, jobs: linkPasses(definitions) } as const);
}

/** Links passes as `graph()` does, but returns them as a plain array. */
export function linkPasses(definitions: readonly PassDefinition[]): CompiledPass[] {
  const passes = definitions.map(linkPass);
  for (const { links } of passes) {
    const read = [
      ...links.origins.flatMap(({ pass }) => pass ?? []),
      ...Object.values(links.sideFiles),
    ];
    const isStored = (index: number): boolean => {
      const writer = passes[index]?.links;
      return (
        writer?.destination.kind === 'intermediate' &&
        (index < links.index || writer.role !== 'main')
      );
    };
    assert(read.every(isStored), 'a pass reads only earlier, intermediate passes');
  }
  return passes;
}

/** Returns a single job as the only pass of its program. */
export function asOnlyPass(job: AnyJob): CompiledPass {
  return linkPass(
    { job, inputs: [{ origin: { input: '' } }], destination: { kind: 'output', directory: '' } },
    0,
  );
}

/** Links one pass, which has this index in its program. */
export function linkPass({ job, inputs, ...given }: PassDefinition, index: number): CompiledPass {
  const { role = 'main', mainIndex = index, sideFiles = {} } = given;
  const destination: PassDestination = given.destination ?? { kind: 'intermediate' };
  const origins = inputs.map(({ origin }) => origin);
  const links = { ...given, index, role, mainIndex, origins, sideFiles, destination };
  const mappers = inputs.map(({ mapper = job }) => mapperOf(mapper));
  return Object.freeze({ ...job, ...mappers[0], links, ...(inputs.length > 1 && { mappers }) });
}

function mapperOf({ input, readsRows, source, map, mapSetup, mapCleanup }: Mapper): Mapper {
  return { input, readsRows, source, map, mapSetup, mapCleanup };
}

/** Returns whether `value` was created by `pipeline()`, even by another copy of Lisping. */
export function isPipeline(value: unknown): value is Pipeline {
  return typeof value === 'object' && value !== null && PIPELINE in value;
}
