/** The definition of a mutant: a deliberate bug, written as text replacements in the sources. */

/** One text replacement in one source file. */
export interface Edit {
  /** The path relative to `packages/`, such as `core/src/protocol/primary/commit.ts`. */
  readonly file: string;
  /** The text to replace. It must occur exactly once in the file. */
  readonly anchor: string;
  readonly replacement: string;
}

export interface Mutant {
  /** Unique; selects the mutant on the command line. */
  readonly name: string;
  /** What the mutated code does wrong. */
  readonly description: string;
  /** The issue in which a real system had the same bug, such as `SPARK-732`. */
  readonly seenIn?: string;
  /** Why the swarm does not kill this mutant. A known survivor does not fail the mutation run. */
  readonly knownSurvivor?: string;
  readonly edits: readonly Edit[];
}
