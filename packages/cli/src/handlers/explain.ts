// Implements `lisping explain`: loads a program, and describes its passes as plain data.
import { Console } from 'node:console';
import {
  errorAt,
  isLispingError,
  outlineOf,
  type AnyJob,
  type OperatorRef,
  type PassOutline,
} from '@lisping/core';
import {
  nameOf,
  outputParts,
  reducesOf,
  resolveInputs,
  type ResolvedInputs,
} from '@lisping/driver';
import { FileSystems } from '@lisping/io';
import { loadJob } from '@lisping/bundle';
import type { SourceLocator } from '@lisping/bundle/load';
import { connector, inSession, settingsOf } from '../api/file-systems.ts';
import type { CommandIO } from '../lifecycle.ts';
import { success, type Outcome } from '../outcome.ts';
import { formatExplanation, type ExplainedPass, type Explanation } from '../render/explain.ts';
import { RUNNING_COPY } from '../running-copy.ts';

interface ExplainOptions {
  readonly input: readonly string[];
  readonly nameNode: string | undefined;
  readonly recursive: boolean;
  readonly reduces: number | undefined;
  readonly parameters: Readonly<Record<string, string>>;
}

export async function explainJob(
  path: string,
  options: ExplainOptions,
  io: CommandIO,
): Promise<Outcome> {
  globalThis.console = new Console(io.jobOutput, process.stderr); // the job file loads on this thread
  const { jobs, locator, warnings } = await loadJob(path, RUNNING_COPY, { ...options, host: null });
  const passes = jobs.map(outlineOf);
  const inputs = options.input.length === 0 ? null : await findInputs(passes, options, locator, io);
  // Without --input or --reduces, the number of parts of a dataset is not known.
  const parts = options.reduces ?? (inputs && outputParts({ inputs, reduces: undefined }));
  const reduces = reducesOf(passes, options.reduces, parts ?? -1);
  const explanation: Explanation = {
    job: nameOf(passes),
    inputs: [...(inputs?.files ?? [])].map(([name, files]) => ({
      name,
      files: files.length,
      bytes: files.reduce((sum, { size }) => sum + size, 0),
    })),
    passes: jobs.map((job, index) => explainPass(job, index, reduces[index]!, locator)),
    loops: passes.flatMap(({ index: last, loops = [] }) =>
      loops.map(({ site, ...loop }) => ({ ...loop, last, where: locator.find(errorAt(site)) })),
    ),
    warnings,
  };
  return success(explanation, formatExplanation(explanation, io.stdout));
}

async function findInputs(
  passes: readonly PassOutline[],
  options: ExplainOptions,
  locator: SourceLocator,
  io: CommandIO,
): Promise<ResolvedInputs> {
  const fileSystems = new FileSystems(connector(settingsOf(options), io.progress.note));
  const request = { ...options, command: 'explain', inputs: options.input };
  try {
    return await inSession(options, () => resolveInputs(passes, request, fileSystems));
  } catch (error) {
    throw isLispingError(error) ? error.with({ where: locator.find(error) }) : error;
  } finally {
    await fileSystems.close();
  }
}

function explainPass(
  job: AnyJob,
  index: number,
  reduces: number,
  locator: SourceLocator,
): ExplainedPass {
  const { name, inputs, directory, dataset, sideFiles } = outlineOf(job, index);
  const located = ({ site, ...operator }: OperatorRef) => ({
    ...operator,
    where: locator.find(errorAt(site)),
  });
  const mapping = [{ text: 'map' }, ...(job.combine.kind === 'none' ? [] : [{ text: 'combine' }])];
  const reducing = dataset && dataset.shuffle && [dataset.shuffle, ...dataset.steps].map(located);
  return {
    index,
    name,
    inputs: inputs.map(({ origin }, at) => ({
      ...origin,
      operators: dataset?.inputs[at]!.map(located) ?? mapping,
    })),
    sideInputs: Object.values(sideFiles),
    reduce: reducing ?? (job.reduce === null ? [] : [{ text: 'reduce' }]),
    isSample: dataset?.isSample ?? false,
    output:
      directory === null
        ? null
        : { directory, format: dataset?.format ?? null, parts: reduces > 0 ? reduces : null },
  };
}
