// Answers a request to a worker, on a worker thread or on the calling thread.
import { programOf } from '@lisping/driver';
import type { FileSystem } from '@lisping/io';
import type { OnTaskEvent, WorkerRequest, WorkerResponses } from '../task/messages.ts';
import type { TaskHost } from '../task/task-host.ts';

export async function handleRequest(
  host: TaskHost,
  files: FileSystem,
  request: WorkerRequest,
  onEvent: OnTaskEvent,
): Promise<WorkerResponses[keyof WorkerResponses]> {
  switch (request.kind) {
    case 'outline':
      return programOf(await host.jobs(), files).passes;
    case 'filter-partitions':
      return await programOf(await host.jobs(), files).filterPartitions(request);
    case 'plan-splits':
      return await programOf(await host.jobs(), files).planSplits(request);
    case 'read-headers':
      return await programOf(await host.jobs(), files).readHeaders(request);
    case 'header-length':
      return await programOf(await host.jobs(), files).headerLength(request);
    case 'count-records':
      return await programOf(await host.jobs(), files).countRecords(request);
    case 'task':
      return await host.run(request.settings, request.request, onEvent);
    case 'final':
      await host.runFinal(request.index, request.results);
      return undefined;
  }
}
