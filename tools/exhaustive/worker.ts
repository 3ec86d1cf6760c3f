// A worker thread of the exhaustive search.
import { workerMain } from '@lisping/runtime/local';
import {
  exhaustiveSearch,
  searchSingleFaults,
  type SearchStep,
  type OpenBranches,
} from './exhaustive-search.ts';

/**
 * One worker's share: some variants in the first stage, or a shard of the open branches in the
 * second.
 */
export type ExhaustiveTask =
  | { readonly stage: 'first'; readonly depth: number; readonly variants: readonly string[] }
  | {
      readonly stage: 'rest';
      readonly depth: number;
      readonly shard: number;
      readonly shards: number;
      readonly open: OpenBranches;
    };

// The first stage returns its open branches, or null after a violation.
await workerMain<ExhaustiveTask, SearchStep, OpenBranches | null>((task, onStep) => {
  if (task.stage === 'first') return Promise.resolve(searchSingleFaults({ ...task, onStep }));
  exhaustiveSearch({ ...task, onStep });
  return Promise.resolve(null);
});
