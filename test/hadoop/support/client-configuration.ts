// Gives a test's client settings that the cluster's daemons and nodes do not have.
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import type { Sandbox } from '../../support/lisping.ts';

/** Site defaults that Lisping must override: they drop long lines and compress the output. */
export const HOSTILE_DEFAULTS = {
  'mapreduce.input.linerecordreader.line.maxlength': '3',
  'mapreduce.output.fileoutputformat.compress': 'true',
};

/** Copies a configuration directory and appends properties, which override the earlier ones. */
export function configurationWith(
  directory: string,
  sandbox: Sandbox,
  properties: Readonly<Record<string, string>>,
): string {
  const copy = sandbox.file('conf');
  cpSync(directory, copy, { recursive: true });
  const more = Object.entries(properties).map(
    ([name, value]) => `<property><name>${name}</name><value>${value}</value></property>`,
  );
  for (const file of ['core-site.xml', 'mapred-site.xml']) {
    const text = readFileSync(`${copy}/${file}`, 'utf8');
    writeFileSync(
      `${copy}/${file}`,
      text.replace('</configuration>', `${more.join('')}</configuration>`),
    );
  }
  return copy;
}
