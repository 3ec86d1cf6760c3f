// The worker thread of `lisping check`. It loads the job file in a task's environment and checks it.
import { syncBuiltinESMExports } from 'node:module';
import { enterEnvironment, jobEnvironment } from '@lisping/bundle/environment';
import { watchUnbundled } from '@lisping/bundle/unbundled';
import { findJobFile, loadJob, watchForAsyncWork, workerMain } from '@lisping/runtime';
import type { CheckRequest } from './check-in-worker.ts';
import { checkJobs } from './check-jobs.ts';
import { interceptSideEffects } from './instrument/side-effects.ts';
import type { CheckProgress, CheckResult } from './result.ts';
import { sharedStateWarnings } from './shared-state.ts';

await workerMain<CheckRequest, CheckProgress, CheckResult>(async (request, progress, side) => {
  enterEnvironment(process, jobEnvironment(request.env, process.env));
  syncBuiltinESMExports(); // for `import { env } from 'node:process'`
  interceptSideEffects();
  watchUnbundled(findJobFile(request.job)); // last, so that it sees the job as the caller
  const loaded = await loadJob(request.job, request.running, request.parameters);
  const isolated = await loaded.isolate();
  const { jobs, locator } = isolated ?? loaded;
  const sharedState = isolated === null ? sharedStateWarnings(request.job, jobs) : [];
  const warnings = [...(request.warnings ?? []), ...loaded.warnings, ...sharedState];
  const late = watchForAsyncWork();
  const result = await checkJobs(
    jobs,
    { ...request, warnings },
    {
      locate: (error) => locator.find(error),
      progress,
      onLate: late.onLate,
      fileSystems: side.fileSystems,
    },
  );
  // A failed property, such as an open socket, explains more than the work that it left behind.
  if (result.verdict === 'passed') await late.check(() => side.settled());
  else await side.settled().catch(() => undefined);
  return result;
});
