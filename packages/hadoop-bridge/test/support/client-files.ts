// A client's configuration directory, for one test.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Properties } from '../../src/submit/http/job-xml.ts';
import { temporaryDirectory } from './temporary-directory.ts';

/**
 * Writes the properties, all of them final, and returns an environment that names their directory.
 */
export function clientFiles(properties: Properties): { HADOOP_CONF_DIR: string } {
  const directory = temporaryDirectory();
  const elements = Object.entries(properties).map(
    ([name, value]) =>
      `<property><name>${name}</name><value>${value}</value><final>true</final></property>`,
  );
  writeFileSync(
    join(directory, 'core-site.xml'),
    `<configuration>${elements.join('')}</configuration>`,
  );
  return { HADOOP_CONF_DIR: directory };
}
