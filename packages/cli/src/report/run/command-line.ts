// Formats the command line of a run for its report, which is often shared, so it hides secrets.
import { shellQuote } from '@lisping/core';
import { inputsOf, type InputArgument } from '@lisping/driver';
import type { RunOptions } from '@lisping/runtime';

/** Returns the `lisping run` command without the values of `--param` and `--env`. */
export function commandOf(jobFile: string, options: RunOptions): string {
  const flag = (name: string, value: string | number | boolean | undefined): string[] => {
    if (value === undefined || value === false) return [];
    return [value === true ? `--${name}` : `--${name} ${shellQuote(String(value))}`];
  };
  const hidden = (name: string, values: RunOptions['env'] = {}): string[] =>
    Object.keys(values).map((key) => `--${name} ${shellQuote(key)}=…`);
  const input = inputsOf(options.input).map(describeInput);
  return [
    `lisping run ${shellQuote(jobFile)}`,
    ...input.flatMap((path) => flag('input', withoutCredentials(path))),
    ...flag('recursive', options.recursive),
    ...flag('output', options.output),
    ...flag('overwrite', options.overwrite),
    ...[options.overwritePartitions].flat().flatMap((value) => flag('overwrite-partitions', value)),
    ...flag('overwrite-schema', options.overwriteSchema),
    ...flag('compress', options.compress),
    ...flag('reduces', options.reduces),
    ...flag('parts', options.parts),
    ...flag('split-bytes', options.splitBytes),
    ...hidden('param', options.parameters),
    ...hidden('env', options.env),
    ...Object.entries(options.files ?? {}).flatMap(([name, path]) =>
      flag('file', `${name}=${withoutCredentials(path)}`),
    ),
    ...flag('no-optimize', options.optimize === false),
    ...flag('strict', options.strict),
    ...flag('workers', options.workers),
    ...flag('max-memory', options.maxMemory),
    ...flag('namenode', options.nameNode && withoutCredentials(options.nameNode)),
    ...flag('on', options.on),
    ...flag('secret-file', options.secretFile),
  ].join(' ');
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
