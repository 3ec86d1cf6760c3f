/**
 * A plugin for vitest that adds the guards to the programs that tests import. Without it, a test
 * can pass a program that `lisping run` stops.
 *
 * @example
 * import { guards } from 'lisping/vite';
 *
 * export default { plugins: [guards()] };
 *
 * @module lisping/vite
 */
import { isAbsolute } from 'node:path';
import { guardModule } from '@lisping/runtime/bundle/guards';

/** The part of Vite's type `Plugin` that {@link guards} uses, so that Lisping needs no Vite. */
export interface GuardsPlugin {
  /** The name by which Vite reports the plugin. */
  readonly name: string;
  /** The plugin runs last, when the types are removed and vitest has moved the mocks. */
  readonly enforce: 'post';
  /** The hook that rewrites each module. */
  readonly transform: {
    /** Also runs it after the other last plugins. */
    readonly order: 'post';
    /** Returns the module with its guards, or null if it is not the user's own. */
    handler(
      this: { getCombinedSourcemap(): { readonly mappings: string } },
      code: string,
      id: string,
      options?: { readonly ssr?: boolean | undefined },
    ): { code: string; map: string | null } | null;
  };
}

/** Returns the plugin. It changes only the modules that run in Node, and no package. */
export function guards(): GuardsPlugin {
  return {
    name: 'lisping-guards',
    enforce: 'post',
    transform: {
      order: 'post',
      handler(code, id, options) {
        if (options?.ssr !== true || !isAbsolute(id) || !/\.m?[jt]sx?$/.test(id)) return null;
        const map = JSON.stringify(this.getCombinedSourcemap());
        const guarded = guardModule({ code, map }, id);
        return guarded && { code: guarded.code, map: guarded.map ?? null };
      },
    },
  };
}
