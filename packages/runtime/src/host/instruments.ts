// The exports of @lisping/runtime/host/instruments, with which `sim` and `check` control a job's
// code.
export { replaceClock, replaceTimeOrigin } from './clock.ts';
export { measureSlowdown, threadCpuMs } from './cpu-time.ts';
export { replaceDefaultLocale } from './default-locale.ts';
export { Draws, hashText, mixKey, unboxed } from './random.ts';
export { blockSideEffects, type SideEffect, suppressSideEffects } from './side-effects.ts';
export {
  runWithWatchdog,
  type Step,
  TaskWatchdog,
  WatchdogTimeout,
  withGroupSteps,
  withValueSteps,
} from './watchdog.ts';
