// The root's `prepare` script, which makes `npm install git+URL` work (ADR 43). npm clones the
// repository into its cache, installs the dependencies there, runs this script, and packs the
// `files` of the root. So the script builds Lisping, and writes the tarball's files over that root.
// It leaves any other clone as it is, and stops the installs that would give no working package.
import { execSync } from 'node:child_process';
import { existsSync, mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { pathToFileURL } from 'node:url';

const ROOT = join(import.meta.dirname, '../..');
const { env } = process;

const followLinks = (path) => (existsSync(path) ? realpathSync(path) : path);

/** Returns true in the directory that `npm help cache` describes, where no user keeps a clone. */
function isTemporaryClone() {
  const cache = env.npm_config_cache;
  return cache !== undefined && ROOT.startsWith(followLinks(join(cache, '_cacache')) + sep);
}

/** Returns the reason why this run cannot give a working package, and the command that does. */
function findProblem() {
  const tarball = isTemporaryClone()
    ? 'npm pack --silent --allow-git=all git+URL'
    : 'npm run -s pack';
  // npm passes --global on to its own install in the clone, which then skips the build tools.
  if (env.npm_config_global === 'true' || env.npm_config_location === 'global') {
    return [
      'npm cannot build Lisping during a global install. Install its tarball:',
      `npm install --global "$(${tarball})"`,
    ];
  }
  // In a clone, `npx lisping` links the root into a project in npm's cache. That needs no build.
  if (isTemporaryClone() || env.npm_command === 'exec') return null;
  const project = env.npm_config_local_prefix;
  if (project === undefined || /^(pnpm|yarn|bun)\//.test(env.npm_config_user_agent ?? '')) {
    return [
      'Only npm can build Lisping. Make its tarball, which any package manager can install:',
      'npm pack --allow-git=all git+URL',
    ];
  }
  if (env.npm_command === 'pack')
    return ["This directory has Lisping's sources. To make its tarball, run:", tarball];
  if (followLinks(project) !== ROOT) {
    return [
      "This directory has Lisping's sources. To install its last commit, run:",
      `npm install --allow-git=root git+${pathToFileURL(ROOT).href}`,
    ];
  }
  return null;
}

async function replaceRootWithPackage() {
  execSync('npm run -s build', { cwd: ROOT, stdio: 'inherit' });
  const { packageContents } = await import('../../packages/cli/dist/package/contents.js');
  for (const [path, contents] of packageContents()) {
    mkdirSync(dirname(join(ROOT, path)), { recursive: true });
    writeFileSync(join(ROOT, path), contents);
  }
}

const problem = findProblem();
if (problem !== null) {
  const [reason, command] = problem;
  console.error(`\n${reason}\n\n  ${command}\n`);
  process.exitCode = 2;
} else if (isTemporaryClone()) {
  await replaceRootWithPackage();
}
