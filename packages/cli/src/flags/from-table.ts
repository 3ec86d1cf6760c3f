// Derives a command's flags from its table of options, and its options from the parsed flags.
import { Flags, type Interfaces } from '@oclif/core';
import { nameFlag, type FlagForm, type Option, type OptionTable } from '../options/option.ts';
import { parser } from './types.ts';

/** The options that the flags of a table give. A flag that was not passed gives none. */
export type FlagOptions<Table> = {
  readonly [
    Name in keyof Table as Table[Name] extends { summary: string } ? Name : never
  ]?: ValueOf<Table[Name]>;
} & {
  readonly [
    Name in keyof Table as Table[Name] extends { isRequired: true } ? Name : never
  ]: ValueOf<Table[Name]>;
};

type ValueOf<Row> = Row extends FlagForm<infer Value> ? Value : never;

export function declareFlags(table: OptionTable): Interfaces.FlagInput {
  return Object.fromEntries(listFlags(table).map(({ flag, option }) => [flag, toFlag(option)]));
}

/** @throws LISPING_E_USAGE if a flag of the form `NAME=VALUE` repeats a name. */
export function readOptions<Table extends OptionTable>(
  table: Table,
  flags: Readonly<Record<string, unknown>>,
): FlagOptions<Table> {
  const given = listFlags(table).filter(({ flag }) => flags[flag] !== undefined);
  const options = given.map(({ name, flag, option }) => [
    name,
    // The row's own syntax has parsed the flag, so `toValue` takes the result.
    option.isNegated === true ? false : option.toValue?.(flags[flag] as never, flag),
  ]);
  return Object.fromEntries(options) as FlagOptions<Table>;
}

function listFlags(table: OptionTable): { name: string; flag: string; option: Option }[] {
  return Object.entries(table)
    .filter(([, option]) => option.summary !== undefined)
    .map(([name, option]) => ({ name, flag: nameFlag(name, option), option }));
}

function toFlag(option: Option): Interfaces.FlagInput[string] {
  const { syntax, summary = '', group, char, helpValue = '', isRequired = false } = option;
  const help = { summary, ...(group && { helpGroup: group }), ...(char && { char }) };
  if (syntax === undefined) return Flags.boolean({ ...help, allowNo: option.allowsNo ?? false });
  const flag = Flags.custom<unknown>({
    ...help,
    helpValue,
    ...('parse' in syntax ? { parse: parser(syntax), ...syntax.range } : { options: [...syntax] }),
  });
  // A greedy flag would consume the arguments that follow it.
  if (option.isRepeatable === true) return flag({ multiple: true, multipleNonGreedy: true });
  return isRequired ? flag({ required: true }) : flag();
}
