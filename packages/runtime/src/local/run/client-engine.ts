// The local engine as `submit` uses it, to run a small pass on the user's machine and save a Hadoop
// job. The input and the side files of such a pass are remote.
import { rm } from 'node:fs/promises';
import { LocalCopies, type Engine } from '@lisping/runtime/driver';
import { makeTemporaryDirectory } from '@lisping/storage/io';
import { localEngine, type LocalOptions } from './local-engine.ts';

export type ClientEngineOptions = Pick<LocalOptions, 'memoryBytes' | 'signal' | 'onNotice'>;

interface ClientHost extends Pick<LocalOptions, 'jobFile' | 'pool' | 'fileSystems'> {
  /** Returns a local directory for temporary files. */
  readonly workspace: () => string;
}

/**
 * Creates the engine. It writes the parts of a pass to local files. The `discard` of a result
 * deletes those, and the local copies of the side files.
 */
export function clientEngine(options: ClientEngineOptions & ClientHost): Engine {
  return {
    async runPass(plan, onProgress) {
      const workspace = makeTemporaryDirectory(options.workspace(), 'pass-');
      const copies = new LocalCopies(options.fileSystems, () => workspace, options.signal);
      const sideFiles = await copies.ofSideFiles(plan.sideFiles);
      const context = {
        workspace,
        displayPath: workspace,
        returnsPairs: false,
        onRetry: options.onNotice,
      };
      const engine = localEngine({ ...options, ...context });
      const result = await engine.runPass({ ...plan, sideFiles }, onProgress);
      return { ...result, discard: () => rm(workspace, { recursive: true }) };
    },
  };
}
