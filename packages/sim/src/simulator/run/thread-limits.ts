/** Heap limits for worker threads that run simulations. */

/**
 * The `resourceLimits` for a `Worker` that calls `simulate()`. A schedule allocates a few megabytes
 * that live until it ends. Node's default young generation copies them several times, which costs a
 * sixth of the run time. With this size, most schedules end before a collection.
 */
export const SIMULATION_LIMITS: { readonly maxYoungGenerationSizeMb: number } = {
  maxYoungGenerationSizeMb: 96,
};
