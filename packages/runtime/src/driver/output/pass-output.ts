// What a finished pass hands to the commit.
import type { PassPlan, TaskPart } from '../engine.ts';
import type { EmptyFilePlan } from './empty-file.ts';

/** The parts of a pass that writes to the run's output. */
export interface PassOutput extends Pick<PassPlan, 'step' | 'writesArchives'> {
  readonly directory: string;
  readonly parts: readonly TaskPart[];
  readonly emptyFiles: EmptyFilePlan;
}
