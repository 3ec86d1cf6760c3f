// The worker thread of `lisping check`. It evaluates the job file in a task's environment and
// checks it.
import { interceptSideEffects, jobEnvironment, watchPendingWork } from '@lisping/runtime/host';
import { testWorkerMain, watchForAsyncWork } from '@lisping/runtime/local';
import type { CheckRequest } from './check-in-worker.ts';
import { checkProgram } from './check-program.ts';
import type { CheckProgress, CheckResult } from './result.ts';
import { sharedStateWarnings } from './shared-state.ts';

await testWorkerMain<CheckRequest, CheckProgress, CheckResult>(async (request, progress, side) => {
  const evaluated = await side.evaluateJobFile({
    ...request.run,
    host: {
      environment: jobEnvironment(request.run.env, process.env),
      patch: interceptSideEffects,
    },
  });
  const { compiled, locator, watchers } = evaluated;
  const sharedState = evaluated.isIsolated ? [] : sharedStateWarnings(request.job, compiled);
  const warnings = [...(request.warnings ?? []), ...evaluated.warnings, ...sharedState];
  const late = watchForAsyncWork();
  const pendingWork = watchPendingWork();
  const result = await checkProgram(
    compiled,
    { ...request, warnings },
    {
      locate: (error) => locator.find(error),
      watchers,
      evaluateInstance: () => evaluated.instantiate(),
      progress,
      onLate: late.onLate,
      fileSystems: side.fileSystems,
    },
  );
  // A failed property, such as an open socket, explains more than the work that it left behind.
  if (result.verdict === 'passed') await late.check(() => side.settled(), pendingWork());
  else await side.settled().catch(() => undefined);
  return result;
});
