// Answers the requests to a worker, on a worker thread or on the calling thread.
import { outlineProgram, type CompiledProgram } from '@lisping/core';
import { programOf, ReadCache, type Program } from '@lisping/runtime/driver';
import type { FileSystem } from '@lisping/storage/io';
import type { OnTaskEvent, WorkerRequest, WorkerResponses } from '../task/messages.ts';
import type { TaskHost } from '../task/task-host.ts';

type HandleRequest = (
  request: WorkerRequest,
  onEvent: OnTaskEvent,
) => Promise<WorkerResponses[keyof WorkerResponses]>;

export function createRequestHandler(host: TaskHost, files: FileSystem): HandleRequest {
  const cache = new ReadCache(files);
  // Outlining a long program takes time, and each of its passes may send requests.
  const programs = new WeakMap<CompiledProgram, Program>();
  const program = async (): Promise<Program> => {
    const compiled = await host.program();
    return programs.getOrInsertComputed(compiled, () => programOf(compiled, files, cache));
  };
  return async (request, onEvent) => {
    switch (request.kind) {
      case 'outline':
        return outlineProgram(await host.program());
      case 'evaluation-stops':
        return host.evaluationStops(request);
      case 'filter-partitions':
        host.markProbed();
        return await (await program()).filterPartitions(request);
      case 'find-missing-partitions':
        host.markProbed();
        return await (await program()).findMissingPartitions(request);
      case 'create-empty-file':
        return await (await program()).createEmptyFile(request);
      case 'plan-splits':
        return await (await program()).planSplits(request);
      case 'read-headers':
        return await (await program()).readHeaders(request);
      case 'find-invalid-files':
        host.markProbed();
        return await (await program()).findInvalidFiles(request);
      case 'find-similar-fields':
        return await (await program()).findSimilarFields(request);
      case 'count-records':
        return await (await program()).countRecords(request);
      case 'task':
        return await host.run(request.settings, request.request, onEvent);
      case 'final':
        await host.runFinal(request.index, request.results);
        return undefined;
    }
  };
}
