// Decides from the environment whether the long tests run.
export const IS_CI: boolean = process.env['CI'] === 'true';

/** Long tests run with `CI=true` or `LISPING_LONG=true`. */
export const RUNS_LONG: boolean = IS_CI || process.env['LISPING_LONG'] === 'true';
