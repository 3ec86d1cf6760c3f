// Gives the guards in a program the functions that they call. bundle/guards writes the guards.
import { guards } from '@lisping/core';
import { judgeAbsent, judgeComputed, judgeOrdered, judgeUnequal } from './operands.ts';
import { watchRead } from './properties.ts';
import { findHook } from './site.ts';

/** Call it before a task runs. The program may already have been evaluated. */
export function installGuards(): void {
  const judges = { judgeAbsent, judgeComputed, judgeOrdered, judgeUnequal, watchRead };
  Object.assign(findHook(), { guards, ...judges });
}
