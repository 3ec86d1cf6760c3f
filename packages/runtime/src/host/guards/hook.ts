// Gives the guards in a job's bundle the functions that they call. bundle/guards writes the guards.
import { guards } from '@lisping/core';
import { judgeAbsent, judgeComputed, judgeOrdered, judgeUnequal } from './operands.ts';
import { watchRead } from './properties.ts';
import { GUARD_HOOK } from './site.ts';

/** Call it before a bundle is evaluated. */
export function installGuards(): void {
  const hook = { guards, judgeAbsent, judgeComputed, judgeOrdered, judgeUnequal, watchRead };
  Reflect.set(globalThis, GUARD_HOOK, hook);
}
