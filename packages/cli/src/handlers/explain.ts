// Implements `lisping explain`: loads a program, and describes its passes as plain data.
import type { SourceLocator } from '@lisping/bundle/load';
import {
  isOptimized,
  errorAt,
  isLispingError,
  type OperatorRef,
  type PassOutline,
} from '@lisping/core';
import {
  countPartitions,
  nameOf,
  outputParts,
  reducesOf,
  resolveInputs,
  type ResolvedInputs,
} from '@lisping/driver';
import { FileSystems } from '@lisping/io';
import { Planner, type PlannedJob } from '@lisping/runtime';
import { connector, inSession, settingsOf } from '../api/file-systems.ts';
import type { CommandIO } from '../lifecycle.ts';
import { success, type Outcome } from '../outcome.ts';
import { formatExplanation, type ExplainedPass, type Explanation } from '../render/explain.ts';
import { visiblePass } from '../render/visible-pass.ts';
import { RUNNING_COPY } from '../running-copy.ts';
import { enterTimeZone } from './time-zone.ts';

interface ExplainOptions {
  readonly input: readonly string[];
  readonly nameNode: string | undefined;
  readonly recursive: boolean;
  readonly reduces: number | undefined;
  readonly parameters: Readonly<Record<string, string>>;
  readonly env: Readonly<Record<string, string>>;
  readonly optimize: boolean | undefined;
}

export async function explainJob(
  path: string,
  options: ExplainOptions,
  io: CommandIO,
): Promise<Outcome> {
  enterTimeZone(options.env);
  const { passes, locator, warnings, inputs } = await loadOutline(path, options, io);
  // Without --input or --reduces, the number of parts of a dataset is not known.
  const parts = options.reduces ?? (inputs && outputParts({ inputs, reduces: undefined }));
  const reduces = reducesOf(passes, options.reduces, parts ?? -1);
  const explanation: Explanation = {
    job: nameOf(passes),
    inputs: [...(inputs?.files ?? [])].map(([name, files]) => ({
      name,
      files: files.length,
      bytes: files.reduce((sum, { size }) => sum + size, 0),
      partitions: countPartitions(name, files, inputs?.skipped),
    })),
    passes: passes.map((pass) => explainPass(visiblePass(pass), reduces[pass.index]!, locator)),
    loops: passes.flatMap(({ index: last, loops = [] }) =>
      loops.map(({ site, ...loop }) => ({ ...loop, last, where: locator.find(errorAt(site)) })),
    ),
    warnings,
  };
  return success(explanation, formatExplanation(explanation, io.stdout));
}

async function findInputs(
  { connect, locator }: PlannedJob,
  options: ExplainOptions,
  io: CommandIO,
): Promise<ResolvedInputs> {
  const fileSystems = new FileSystems(connector(settingsOf(options), io.progress.note));
  const request = { ...options, command: 'explain', inputs: options.input };
  try {
    return await inSession(options, () =>
      resolveInputs(connect(fileSystems), request, fileSystems),
    );
  } catch (error) {
    throw isLispingError(error) ? error.with({ where: locator.find(error) }) : error;
  } finally {
    await fileSystems.close();
  }
}

function explainPass(pass: PassOutline, reduces: number, locator: SourceLocator): ExplainedPass {
  const { index, name, inputs, directory, operators, facts, sideFiles } = pass;
  const located = ({ text, side, site, needsAllColumns: cause }: OperatorRef) => ({
    text,
    side,
    where: locator.find(errorAt(site)),
    needsAllColumns: cause && { text: cause.text, where: locator.find(errorAt(cause.site)) },
  });
  const mapping = [{ text: 'map' }, ...(pass.hasCombine ? [{ text: 'combine' }] : [])];
  const reducing = pass.hasReduce ? [{ text: 'reduce' }] : [];
  return {
    index,
    name,
    inputs: inputs.map(({ origin }, at) => ({
      ...origin,
      operators: operators ? (operators.inputs[at] ?? []).map(located) : mapping,
    })),
    sideInputs: Object.values(sideFiles),
    reduce: operators?.reduce.map(located) ?? reducing,
    mayBroadcast: pass.join !== undefined && isOptimized(pass),
    isSample: facts.isSample,
    output:
      directory === null
        ? null
        : { directory, format: operators?.format ?? null, parts: reduces > 0 ? reduces : null },
  };
}

async function loadOutline(
  path: string,
  options: ExplainOptions,
  io: CommandIO,
): Promise<PlannedJob & { readonly inputs: ResolvedInputs | null }> {
  const planner = new Planner();
  try {
    const job = await planner.load(path, RUNNING_COPY, { ...options, jobOutput: io.jobOutput });
    return {
      ...job,
      inputs: options.input.length === 0 ? null : await findInputs(job, options, io),
    };
  } finally {
    await planner.close();
  }
}
