// Runs the small passes of a dataset on the client, which is the machine that runs
// `lisping submit`, to save the start of a YARN application. It stores their output files as Hadoop
// would.
//
// An application costs many seconds before it reads a row, and a loop may have dozens of small
// passes. Hadoop's uber mode would save less than half of that cost, so Lisping follows Hive's
// local mode. Later passes need not know where a pass has run. But the user's functions then run on
// the client, and a small input does not guarantee that a pass has little work.
import { assert, isLispingError, LispingError, splitLength, withMemoryRemedy } from '@lisping/core';
import { CallerWatch, type Engine, type PassPlan } from '@lisping/runtime/driver';
import { childOf, DEFAULT_NAMING, inParallel, type FileSystem } from '@lisping/storage/io';
import { storePart, type PartDestination } from '../streaming/store-part.ts';
import { flagForMoreMemory } from './diagnose/memory-hints.ts';
import type { TaskMemory } from './memory.ts';
import type { ClientRunner, PartPlacement, PassOutcome, PassRequest } from './pass-runner.ts';

const CONCURRENCY = 4;

interface ClientOptions extends PartPlacement, Pick<TaskMemory, 'containers'> {
  /** The local engine, whose parts are local files. */
  readonly engine: Engine;
  readonly files: Pick<FileSystem, 'create'>;
  /** Creates the target directory of a pass, which must exist even if the pass writes no file. */
  readonly createDirectory: (location: string) => Promise<void>;
  readonly stop: AbortSignal;
}

/**
 * Returns true if the pass should run on the client: it is a dataset pass that reads at most
 * `localBytes`. The first pass always runs on YARN, so that a run on a small sample still tests the
 * cluster. So does a tentative pass, which tries to divide a large CSV file at offsets that may lie
 * within quoted fields. The sample of a join counts only with the ranges that it reads.
 */
export function belongsOnClient(plan: PassPlan, localBytes: number): boolean {
  const { step, kind, role, files, splits, sideFiles, isTentative } = plan;
  const sideBytes = Object.values(sideFiles).reduce((sum, { size }) => sum + size, 0);
  const bytes = files.reduce((sum, { size }) => sum + size, sideBytes);
  if (kind !== 'dataset' || localBytes === 0 || isTentative === true) return false;
  // If the files are large, the join itself will test the cluster.
  if (role === 'join-sample' && (step > 0 || bytes > localBytes))
    return splits.reduce((sum, split) => sum + splitLength(split), sideBytes) <= localBytes;
  return step > 0 && bytes <= localBytes;
}

export class ClientPasses implements ClientRunner {
  readonly #options: ClientOptions;

  constructor(options: ClientOptions) {
    this.#options = options;
  }

  async runPass({ plan, target, onProgress }: PassRequest): Promise<PassOutcome> {
    const { engine, createDirectory, containers, stop } = this.#options;
    // The remedy names both kinds of container, because the client's memory budget is that of the
    // smaller kind.
    const remedy = `request larger containers, as in ${flagForMoreMemory(containers.map)} ${flagForMoreMemory(containers.reduce)}`;
    const watch = new CallerWatch(
      stop,
      () => new LispingError('LISPING_E_INTERRUPTED', 'Interrupted during a pass on the client'),
    );
    // On a kill, stop waiting for the pass, since a task may be in an infinite loop. The task
    // writes only local files, and the engine's owner terminates it.
    const { parts, counters, discard } = await watch
      .race(engine.runPass(plan, onProgress))
      .catch((error: unknown) => {
        throw isLispingError(error) ? withMemoryRemedy(error, remedy) : error;
      })
      .finally(() => watch.close());
    assert(parts !== null, 'the local engine returns its parts');
    await createDirectory(target);
    const destination = this.#destinationOf(plan, target);
    await inParallel(CONCURRENCY, [...parts.entries()], ([task, { file }]) =>
      storePart(file, task, destination),
    );
    await discard?.();
    return { application: null, counters };
  }

  #destinationOf({ destination, writesArchives }: PassPlan, target: string): PartDestination {
    const { files, namingOf, s3Of, stop } = this.#options;
    const isOutput = destination.kind === 'output';
    return {
      writesArchives,
      naming: isOutput ? namingOf(destination.directory) : DEFAULT_NAMING,
      create: (name, content) => files.create(childOf(target, name), content),
      s3: isOutput ? s3Of(destination.directory) : null,
      signal: stop,
    };
  }
}
