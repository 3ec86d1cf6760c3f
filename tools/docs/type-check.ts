// Type-checks sources in memory against the built `lisping` package, as a user's project would.
import { join } from 'node:path';
import ts from 'typescript';
import { ROOT } from '@lisping/test-support/cli';

const OPTIONS: ts.CompilerOptions = {
  strict: true,
  noEmit: true,
  skipLibCheck: true,
  target: ts.ScriptTarget.ESNext,
  module: ts.ModuleKind.NodeNext,
  moduleDetection: ts.ModuleDetectionKind.Force,
  types: ['node'],
};

/** Returns the path under which a source appears to the compiler. */
export const pathOf = (name: string): string => join(ROOT, `${name}.mts`);

/** `sources` has the text of each module by its name. */
export function createProgram(sources: ReadonlyMap<string, string>): ts.Program {
  const texts = new Map([...sources].map(([name, text]) => [pathOf(name), text]));
  const host = ts.createCompilerHost(OPTIONS);
  host.readFile = (path) => texts.get(path) ?? ts.sys.readFile(path);
  return ts.createProgram([...texts.keys()], OPTIONS, host);
}

/** Returns the messages of the errors in one module. */
export function errorsIn(program: ts.Program, name: string): string[] {
  const file = program.getSourceFile(pathOf(name));
  return [...program.getSyntacticDiagnostics(file), ...program.getSemanticDiagnostics(file)].map(
    ({ messageText }) => ts.flattenDiagnosticMessageText(messageText, '\n'),
  );
}
