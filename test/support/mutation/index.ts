// Lets tests run the simulator with a deliberate bug. engine/main.ts is `npm run mutants`.
export { buildMutant, bundleProgram } from './engine/build.ts';
export { findKill } from './engine/search.ts';
export { type Leak, LEAKS } from './leaks.ts';
export { mutantNamed } from './mutants/index.ts';
