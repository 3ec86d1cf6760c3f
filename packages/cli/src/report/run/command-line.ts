// Formats the command line of a run for its report, which is often shared, so it hides secrets.
import { shellQuote } from '@lisping/core';
import {
  separateStreams,
  settingsAsFlags,
  type InputArgument,
  type SettingFlag,
} from '@lisping/runtime/driver';
import type { ResolvedRunOptions } from '@lisping/runtime/local';

/** Returns the `lisping run` command without the values of `--param` and `--env`. */
export function commandOf(jobFile: string, options: ResolvedRunOptions): string {
  const flag = (name: string, value: string | number | boolean | undefined): string[] => {
    if (value === undefined || value === false) return [];
    return [value === true ? `--${name}` : `--${name} ${shellQuote(String(value))}`];
  };
  const input = separateStreams(options.input).others.map(describeInput);
  return [
    `lisping run ${shellQuote(jobFile)}`,
    ...input.flatMap((path) => flag('input', withoutCredentials(path))),
    ...flag('output', options.output),
    ...flag('overwrite', options.overwrite),
    ...[options.overwritePartitions].flat().flatMap((value) => flag('overwrite-partitions', value)),
    ...flag('update', options.update),
    ...flag('overwrite-schema', options.overwriteSchema),
    ...flag('append', options.append),
    ...flag('allow-shrink', options.allowShrink),
    ...(options.allowShrinkOf ?? []).flatMap((member) => flag('allow-shrink-of', member)),
    ...flag('add-columns', options.addColumns),
    ...flag('delta', options.delta),
    ...flag('compress', options.compress),
    ...settingsAsFlags(options.settings).map(formatSetting),
    ...flag('no-types', options.types === false),
    ...flag('workers', options.workers),
    ...flag('max-memory', options.maxMemory),
    ...flag('namenode', options.nameNode && withoutCredentials(options.nameNode)),
    ...flag('on', options.on),
    ...flag('secret-file', options.secretFile),
  ].join(' ');
}

function formatSetting({ flag, name, value }: SettingFlag): string {
  if (value === undefined) return `--${flag}`;
  if (name === undefined) return `--${flag} ${shellQuote(value)}`;
  if (flag !== 'file') return `--${flag} ${shellQuote(name)}=…`;
  return `--${flag} ${shellQuote(`${name}=${withoutCredentials(value)}`)}`;
}

/** Data in memory appears only by its name. */
function describeInput(input: InputArgument): string {
  if (typeof input === 'string') return input;
  return 'source' in input ? `${input.name}=${describeInput(input.source)}` : input.path;
}

/** Removes the user information and any delegation token from the URLs in `text`. */
export function withoutCredentials(text: string): string {
  return text.replaceAll(/(?<=:\/\/)[^\s/]*@|(?<=[?&]delegation=)[^\s&]+/g, '');
}
