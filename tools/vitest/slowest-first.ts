// Starts the slowest test files first, so that the workers finish together. Vitest learns durations
// only from its cache, which CI does not have.
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/**
 * Parts of paths, in starting order. The second and third need no Hadoop, so they run while that
 * starts. The analyzer uses the inspector, which is slow once a worker has loaded many modules.
 */
const SLOWEST = [
  'test/submit/failures',
  'bundle/src/analysis/',
  'tools/test/snippets',
  'tools/test/tutorial',
  'tools/test/package',
  'test/engines/',
  'test/submit/',
  'test/run/hdfs-input',
  'test/cluster/',
  'tools/test/hadoop',
  'test-support/test/hadoop',
  'test/hdfs/',
  'test/doctor/',
  'test/replay/',
  'examples/trip-planner',
  'cli/test/sim/',
  'tools/test/matrix',
  'tools/exhaustive/',
  'checkers/marks',
  'cli/test/',
];

function rank({ moduleId }: TestSpecification): number {
  const index = SLOWEST.findIndex((part) => moduleId.includes(part));
  return index === -1 ? SLOWEST.length : index;
}

export class SlowestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).toSorted((a, b) => rank(a) - rank(b));
  }
}
