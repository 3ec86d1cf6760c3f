// The worker thread of `lisping check`. It loads the job file in a task's environment and checks it.
import { syncBuiltinESMExports } from 'node:module';
import { enterEnvironment, jobEnvironment } from '@lisping/bundle/environment';
import { loadJob, workerMain } from '@lisping/runtime';
import type { CheckRequest } from './check-in-worker.ts';
import { checkJobs } from './check-jobs.ts';
import type { CheckProgress, CheckResult } from './result.ts';

await workerMain<CheckRequest, CheckProgress, CheckResult>(async (request, progress) => {
  enterEnvironment(process, jobEnvironment(request.env, process.env));
  syncBuiltinESMExports(); // for `import { env } from 'node:process'`
  const loaded = await loadJob(request.job, request.running);
  const { jobs, locator } = (await loaded.isolate()) ?? loaded;
  return await checkJobs(jobs, request, { locate: (error) => locator.find(error), progress });
});
