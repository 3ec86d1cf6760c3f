// The URLs that a job's imports of `lisping` resolve to, so that the job uses the running copy.
import type { RunningCopy } from '@lisping/bundle';

export const RUNNING_COPY: RunningCopy = {
  lisping: new URL('index.js', import.meta.url).href,
  'lisping/job': new URL('job.js', import.meta.url).href,
};
