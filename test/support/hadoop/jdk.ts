// Finds the JDK on which the tests run Hadoop. It is not the machine's default one, because Hadoop
// supports only older releases of Java: on Java 25, Hadoop 3.4.2 fails with "getSubject is not
// supported".
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DEFAULT_OPTIONS } from './options.ts';

/** Where Linux distributions install their JDKs. */
const SYSTEM_JDKS = '/usr/lib/jvm';

/**
 * Returns the directory of the JDK for a version of Hadoop. Whatever runs Hadoop's classes, or
 * compiles against them, must use this JDK.
 *
 * @throws if this machine has no such JDK.
 */
export function javaHome(version: string = DEFAULT_OPTIONS.version): string {
  const home = findJdk(version);
  if (home === null) throw new Error(`Cannot start Hadoop: not installed: ${describeJdk(version)}`);
  return home;
}

/**
 * Returns the JDK that JAVA17_HOME or JAVA8_HOME names. Without that variable, it looks among the
 * system's JDKs. The release of a named JDK is not checked, so that you can try another.
 */
export function findJdk(version: string): string | null {
  const release = javaRelease(version);
  const named = process.env[`JAVA${release}_HOME`];
  if (named) return hasCompiler(named) ? named : null;
  const names = existsSync(SYSTEM_JDKS) ? readdirSync(SYSTEM_JDKS) : [];
  const homes = names.map((name) => join(SYSTEM_JDKS, name));
  return homes.find((home) => hasCompiler(home) && isRelease(home, release)) ?? null;
}

/** Names the JDK that a version of Hadoop needs, and says how to provide it. */
export function describeJdk(version: string): string {
  return javaRelease(version) === 8
    ? 'JDK 8 (set JAVA8_HOME to one)'
    : 'JDK 17 (openjdk-17-jdk-headless, or set JAVA17_HOME to one)';
}

function javaRelease(version: string): 8 | 17 {
  return /^(2|3\.[0-3])\./.test(version) ? 8 : 17;
}

function hasCompiler(home: string): boolean {
  return existsSync(join(home, 'bin/javac'));
}

/** Reads the JDK's file `release`, where a version looks like `17.0.15` or `1.8.0_452`. */
function isRelease(home: string, release: number): boolean {
  const file = join(home, 'release');
  if (!existsSync(file)) return false;
  const [, major] = /^JAVA_VERSION="(?:1\.)?(\d+)/m.exec(readFileSync(file, 'utf8')) ?? [];
  return Number(major) === release;
}
