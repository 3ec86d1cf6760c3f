/** What V8 is told where schedules are simulated. Their speed depends on it, and nothing else. */
import { setFlagsFromString } from 'node:v8';

/**
 * A schedule's state lives as long as the schedule, some milliseconds and megabytes. With Node's
 * usual young generation it is copied several times before it dies, which took a sixth of all time;
 * this one is large enough for most schedules to die in it.
 */
export const SIMULATION_LIMITS: { readonly maxYoungGenerationSizeMb: number } = {
  maxYoungGenerationSizeMb: 96,
};

/** More than there are kinds of messages, of effects or of entries of the journal. */
const SHAPES = 20;

/**
 * Makes simulations about a quarter faster. Where V8 has met more than four shapes of objects it searches for each field anew,
 * and it has in every switch over the kind of a message. This holds for the whole process: a program calls it, once, before it
 * simulates; the library never does.
 *
 * @example
 * tuneForSimulation();
 */
export function tuneForSimulation(): void {
  setFlagsFromString(`--max-valid-polymorphic-map-count=${SHAPES}`);
}
