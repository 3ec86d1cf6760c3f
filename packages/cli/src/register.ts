// `node --import lisping/register` adds the guards to the ES modules that a script or a test runner
// imports, as `lisping/vite` does for vitest.
import { registerHooks, setSourceMapsSupport, stripTypeScriptTypes } from 'node:module';
import { fileURLToPath } from 'node:url';
import { guardModule } from '@lisping/runtime/bundle/guards';
import { PACKAGE_ROOT } from './running-copy.ts';

const MAP_COMMENT = '//# sourceMappingURL=data:application/json;base64,';

// A guard moves the columns of its line, and the maps move them back in a stack trace.
setSourceMapsSupport(true);

registerHooks({
  load(url, context, nextLoad) {
    const loaded = nextLoad(url, context);
    const { format, source } = loaded;
    const isOwn = url.startsWith('file:') && !url.startsWith(PACKAGE_ROOT.href);
    if (!isOwn || (format !== 'module' && format !== 'module-typescript')) return loaded;
    const text = typeof source === 'string' ? source : new TextDecoder().decode(source);
    const code = format === 'module' ? text : stripTypeScriptTypes(text);
    // Another loader, such as tsx, may have compiled the file. Its map is then kept valid.
    const encoded = code.split(MAP_COMMENT)[1];
    const map = encoded && Buffer.from(encoded, 'base64').toString();
    const guarded = guardModule({ code, map }, fileURLToPath(url));
    if (guarded === null) return loaded;
    const own = `\n${MAP_COMMENT}${Buffer.from(guarded.map ?? '').toString('base64')}\n`;
    return { ...loaded, format: 'module', source: guarded.code + (map ? '' : own) };
  },
});
