// Reads the settings that Hadoop's own client applies to new files. WebHDFS knows them only from
// each request.
import type { Configuration } from '../conf/configuration.ts';
import { UMASK_PROPERTY } from './modes.ts';
import type { HdfsOptions } from './options.ts';

export type NewFileOptions = Pick<HdfsOptions, 'umask' | 'replication'>;

export function newFileOptions(configuration: Configuration | null): NewFileOptions {
  const umask = configuration?.get(UMASK_PROPERTY);
  const replication = configuration?.get('dfs.replication');
  return { ...(umask && { umask }), ...(replication && { replication }) };
}
