// Reads and writes the size of a container under each of the names that Hadoop has for it.
//
// Every version reads `mapreduce.map.memory.mb`. Hadoop 3 also treats memory as a resource type, so
// it reads `mapreduce.map.resource.memory-mb` or `mapreduce.map.resource.memory`, which may have a
// unit, as in `2Gi`. If such a resource name is set, Hadoop ignores the classic one. The rules are
// those of `TaskAttemptImpl.populateResourceCapability` and `YARNRunner.generateResourceRequests`.
import { LispingError } from '@lisping/core';
import type { Configuration } from '@lisping/storage/hdfs';
import type { Properties } from './http/job-xml.ts';

export type ContainerKind = 'map' | 'reduce' | 'master';

interface SizeNames {
  readonly classic: string;
  /** Two spellings, of which Hadoop allows only one in a job. */
  readonly resource: readonly string[];
}

function listNames(classic: string, prefix: string): SizeNames {
  return { classic, resource: [`${prefix}.resource.memory-mb`, `${prefix}.resource.memory`] };
}

const NAMES: Readonly<Record<ContainerKind, SizeNames>> = {
  map: listNames('mapreduce.map.memory.mb', 'mapreduce.map'),
  reduce: listNames('mapreduce.reduce.memory.mb', 'mapreduce.reduce'),
  master: listNames('yarn.app.mapreduce.am.resource.mb', 'yarn.app.mapreduce.am'),
};

const MIB = 2 ** 20;
/**
 * The bytes in each unit of Hadoop's `UnitsConversionUtil`, except for its fractions of a byte. `M`
 * and `G` are decimal, so `2G` is only 1,907 of the megabytes that YARN counts.
 */
const UNIT_BYTES: ReadonlyMap<string, number> = new Map([
  ['', MIB],
  ...['k', 'M', 'G', 'T', 'P'].map((unit, at) => [unit, 1000 ** (at + 1)] as const),
  ...['Ki', 'Mi', 'Gi', 'Ti', 'Pi'].map((unit, at) => [unit, 1024 ** (at + 1)] as const),
]);

/** Returns the resource name that sets a container's size, if the configuration has one. */
function findResourceName(
  configuration: Configuration | null,
  kind: ContainerKind,
): string | undefined {
  return NAMES[kind].resource.find((name) => configuration?.has(name));
}

/** Returns the property that decides a container's size, and which a hint must therefore name. */
export function sizeProperty(configuration: Configuration | null, kind: ContainerKind): string {
  return findResourceName(configuration, kind) ?? NAMES[kind].classic;
}

/**
 * Returns the size that is configured for a container, in MB, or null if there is none.
 *
 * @throws LISPING_E_CONFIG if Hadoop would not accept the value.
 */
export function readSize(configuration: Configuration | null, kind: ContainerKind): number | null {
  const name = sizeProperty(configuration, kind);
  const value = configuration?.get(name)?.trim();
  if (value === undefined) return null;
  return name === NAMES[kind].classic ? parseMegabytes(name, value) : parseAmount(name, value);
}

function parseMegabytes(name: string, value: string): number {
  if (/^-?\d+$/.test(value)) return Number(value);
  throw new LispingError('LISPING_E_CONFIG', `${name} must be an integer, got "${value}"`, {
    hint: `The unit is megabytes, for example ${name}=2048.`,
  });
}

function parseAmount(name: string, value: string): number {
  const [, digits, unit = ''] = /^(\d+) ?([a-zA-Z]*)$/.exec(value) ?? [];
  const unitBytes = UNIT_BYTES.get(unit);
  if (digits !== undefined && unitBytes !== undefined)
    return Math.floor((Number(digits) * unitBytes) / MIB);
  const message = `${name} must be an integer with an optional unit, got "${value}"`;
  throw new LispingError('LISPING_E_CONFIG', message, {
    hint: `Write megabytes without a unit, as in ${name}=2048, or with one of Hadoop's units, as in 2048Mi or 2Gi.`,
  });
}

/**
 * Returns the properties that give a container this size. They include the classic name in any
 * case, since an older version of Hadoop reads no other.
 */
export function writeSize(
  configuration: Configuration | null,
  kind: ContainerKind,
  sizeMb: number,
): Properties {
  const names = [NAMES[kind].classic, sizeProperty(configuration, kind)];
  return Object.fromEntries(names.map((name) => [name, String(sizeMb)]));
}

/** Returns true if a container's size is set under a resource name. */
export function hasResourceName(configuration: Configuration | null, kind: ContainerKind): boolean {
  return findResourceName(configuration, kind) !== undefined;
}

/**
 * Returns the properties with which the user's flags override the sizes of a site.
 *
 * For example, the site's files set `mapreduce.map.resource.memory-mb`, and the user passes
 * `--property mapreduce.map.memory.mb=2048`. Hadoop would ignore that flag, so its value is also
 * given to the site's name. If the flags have both names, Hadoop's rule stands.
 */
export function overrideSiteSizes(site: Configuration, flags: Properties): Properties {
  const overrides = Object.values(NAMES).flatMap(({ classic, resource }) => {
    const value = flags[classic];
    const isDecisive = Number(value) > 0 && resource.every((name) => !Object.hasOwn(flags, name));
    if (value === undefined || !isDecisive) return [];
    return resource.filter((name) => site.has(name)).map((name) => [name, value] as const);
  });
  return Object.fromEntries(overrides);
}

/**
 * Checks that no flag adds the second spelling of a resource name, for which Hadoop would fail the
 * job. `files` are the client's files, which every job inherits.
 *
 * @throws LISPING_E_CONFIG if a flag does.
 */
export function assertOneSpelling(files: Configuration, flags: Properties): void {
  for (const { resource } of Object.values(NAMES)) {
    const isFlag = (name: string): boolean => Object.hasOwn(flags, name);
    const flag = resource.find((name) => isFlag(name) && !files.has(name));
    const other = resource.find((name) => name !== flag && (isFlag(name) || files.has(name)));
    if (flag === undefined || other === undefined) continue;
    throw new LispingError('LISPING_E_CONFIG', `Hadoop allows only one of ${flag} and ${other}`, {
      hint: `Remove the flag for ${flag}, and pass --property ${other}=${flags[flag]}.`,
    });
  }
}
