// The exports of @lisping/runtime/bundle/evaluate, which evaluates a job file that has been
// compiled. It is a separate entry point because portable bundles include it, and they must not
// include esbuild.
export { displayPath } from './display-path.ts';
export { trackGlobals } from './evaluate.ts';
export { makeJobDirectory, removeJobDirectories, withJobDirectory } from './job-directory.ts';
export { evaluateProgram, type JobFactory } from './evaluate-program.ts';
export {
  CALLER_LOCATOR,
  createSiteLocator,
  createSourceLocator,
  type SourceLocator,
} from './source-locator.ts';
export { hasJobExtension } from './job-file.ts';
