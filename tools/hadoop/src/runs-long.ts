export const IS_CI: boolean = process.env['CI'] === 'true';

/** Whether the tests that take long run: under `CI=true`, and for whoever asks. */
export const RUNS_LONG: boolean = IS_CI || process.env['LISPING_LONG'] === 'true';
