// Answers the requests to a worker, on a worker thread or on the calling thread.
import { outlineProgram, type CompiledProgram } from '@lisping/core';
import { programOf, ReadCache, type Program } from '@lisping/runtime/driver';
import type { FileSystem } from '@lisping/storage/io';
import type { OnTaskEvent, ProgramCall, WorkerRequest, WorkerResponses } from '../task/messages.ts';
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
      case 'filterPartitions':
      case 'findMissingPartitions':
      case 'findInvalidFiles':
        host.markProbed();
        return await callMethod(await program(), request);
      case 'createEmptyFile':
      case 'planSplits':
      case 'readHeaders':
      case 'findSimilarFields':
      case 'countRecords':
        return await callMethod(await program(), request);
      case 'task':
        return await host.run(request.settings, request.request, onEvent);
      case 'final':
        await host.runFinal(request.index, request.results);
        return undefined;
    }
  };
}

function callMethod(program: Program, { kind, argument }: ProgramCall) {
  return program[kind](argument as never); // `ProgramCall` pairs each method with its argument
}
