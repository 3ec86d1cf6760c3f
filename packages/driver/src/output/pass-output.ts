// What a finished pass hands to the commit.
import type { PassPlan, TaskPart } from '../engine.ts';
import type { EmptyFile } from './empty-file.ts';

/** The parts of a pass that writes to the run's output. */
export interface PassOutput extends Pick<PassPlan, 'step' | 'writesArchives'> {
  readonly directory: string;
  readonly parts: readonly TaskPart[];
  /** The file to commit if the tasks have written none. */
  readonly emptyFile: EmptyFile | null;
}
