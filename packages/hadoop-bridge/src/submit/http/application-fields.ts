// Converts job properties (priority, tags, node labels, ACLs) into fields of the YARN submission.
// Hadoop's client normally does this; YARN does not read them from job.xml.
import { parseCommaList, type Configuration } from '@lisping/storage/hdfs';

/** Named as in YARN's REST API. Unset properties are omitted. */
export interface ApplicationFields {
  readonly priority?: number;
  readonly 'application-tags'?: { readonly tag: readonly string[] };
  readonly 'app-node-label-expression'?: string;
  readonly 'am-container-node-label-expression'?: string;
}

const PRIORITIES = ['DEFAULT', 'VERY_LOW', 'LOW', 'NORMAL', 'HIGH', 'VERY_HIGH'];

export function applicationFields(configuration: Configuration | null): ApplicationFields {
  const get = (name: string): string | undefined =>
    configuration?.get(`mapreduce.job.${name}`)?.trim() || undefined; // empty means unset
  const priority = get('priority');
  const tag = parseCommaList(get('tags'));
  const label = get('node-label-expression');
  const masterLabel = get('am.node-label-expression') ?? label;
  const named = PRIORITIES.indexOf(priority ?? '');
  const level = named < 0 ? Number(priority) : named;
  return {
    ...(Number.isInteger(level) ? { priority: level } : {}),
    ...(tag.length === 0 ? {} : { 'application-tags': { tag } }),
    ...(label === undefined ? {} : { 'app-node-label-expression': label }),
    ...(masterLabel === undefined ? {} : { 'am-container-node-label-expression': masterLabel }),
  };
}

const ACL_PROPERTIES = [
  ['VIEW_APP', 'mapreduce.job.acl-view-job'],
  ['MODIFY_APP', 'mapreduce.job.acl-modify-job'],
] as const;

/** The ACLs for viewing and modifying the application. */
export function applicationAcls(
  configuration: Configuration | null,
): readonly (readonly [string, string])[] {
  return ACL_PROPERTIES.flatMap(([right, property]) => {
    const who = configuration?.get(property);
    return who === undefined ? [] : [[right, who] as const];
  });
}
