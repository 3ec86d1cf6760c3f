// Runs a property of fast-check for a test that inspects how it fails.
import * as fc from 'fast-check';

/** Like `fc.assert`, but returns the details of the run, also if the property has failed. */
export async function checkProperty<Ts>(
  property: fc.Property<Ts>,
  parameters: fc.Parameters<Ts>,
): Promise<fc.RunDetails<Ts>> {
  const { promise, resolve } = Promise.withResolvers<fc.RunDetails<Ts>>();
  const plugins = [(): fc.PluginInstance<Ts> => ({ onAllRunsComplete: resolve })];
  await fc.assert(property, { ...parameters, noDefaultPlugins: true, plugins });
  return await promise;
}
