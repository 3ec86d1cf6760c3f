// Implements `lisping head`.
import {
  createWarning,
  isUrl,
  LispingError,
  type FormatContext,
  type Warning,
} from '@lisping/core';
import { preview } from '@lisping/formats/preview';
import { FileSystems, findFiles, runReading } from '@lisping/io';
import { connector, inSession, fileSystemSettings } from '../api/file-systems.ts';
import type { CommandIO } from '../lifecycle.ts';
import { success, type Outcome } from '../outcome.ts';
import { formatCall, formatHead, toJson } from '../render/head.ts';

interface HeadOptions {
  readonly input: string;
  readonly rows: number;
  readonly nameNode: string | undefined;
  readonly recursive: boolean;
}

export async function head(options: HeadOptions, io: CommandIO): Promise<Outcome> {
  const fileSystems = new FileSystems(connector(fileSystemSettings(options), io.progress.note));
  try {
    return await inSession(options, () => show(options, fileSystems, io));
  } finally {
    await fileSystems.close();
  }
}

async function show(
  { input, rows, recursive, nameNode }: HeadOptions,
  fileSystems: FileSystems,
  io: CommandIO,
): Promise<Outcome> {
  const files = await findFiles(fileSystems, input, {
    recursive: recursive || 'partitions',
    onNotice: io.progress.note,
    nameNode,
  });
  const file = files.find(({ size }) => size > 0) ?? files[0];
  if (file === undefined) {
    const hint = 'Names that start with _ or . are skipped. Pass the path of a file.';
    throw new LispingError('LISPING_E_INPUT_MISSING', `${input} has no files`, { hint });
  }
  const byKind = new Map<string, Warning>();
  const warn: FormatContext['warn'] = (kind, describe) => {
    if (byKind.has(kind)) return;
    const { message, hint } = describe();
    byKind.set(kind, createWarning(kind, message, hint));
  };
  const paths = files.map(({ path }) => path);
  const found = await runReading(fileSystems, file, preview(file, paths, rows, warn));
  const name = /^[\w-]+/.exec(input.split('/').findLast((part) => /^\w[^=*]*$/.test(part)) ?? '');
  const call = formatCall(name?.[0] ?? 'input', found);
  const result = {
    file: isUrl(file.location) ? file.location : file.path,
    ...found,
    call,
    warnings: [...byKind.values()],
  };
  return success({ ...result, rows: toJson(found.rows) }, formatHead(result, io.stdout));
}
