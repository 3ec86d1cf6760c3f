// The exports of @lisping/bundle.
export { buildModule, sourcesOf } from './build-module.ts';
export type { BuiltModule } from './build-cache.ts';
export type { ModuleOptions } from './build-module.ts';
export { evict, privateDirectory } from './cache-directory.ts';
export { encodingWarnings } from './invalid-sources.ts';
export { buildPortableBundle } from './portable-bundle.ts';
export type { PortableBundle, PortableBundleOptions } from './portable-bundle.ts';
export { sha256Of } from './sha256.ts';
