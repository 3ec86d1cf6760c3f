// Like inferred-exports.ts, for a project that imports only `lisping/testing`.
import { check, simulate } from 'lisping/testing';

// A spread makes tsc name the type of each member.
export const simulated = { ...(await simulate('job.ts', { input: 'in' })) };
export const passes = simulated.passes.map((pass) => ({ ...pass }));
export const failing = { ...simulated.failing };
export const shrunk = { ...simulated.shrunk };
export const checked = { ...(await check('job.ts', { input: 'in' })) };
export const properties = checked.properties.map((property) => ({ ...property }));
export const warnings = checked.warnings.map((warning) => ({ ...warning }));
export const error = { ...checked.error };
