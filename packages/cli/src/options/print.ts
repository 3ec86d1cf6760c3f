// Formats options as the flags of a command that a user can copy.
import { nameFlag, type Option, type OptionTable } from './option.ts';

/** Returns the text of a flag as a word for a shell. It may hide a secret. */
export type Quote = (flag: string, text: string) => string;

/** Returns the words that give these options, in the order of the table's rows. */
export function formatFlags(table: OptionTable, options: object, quote: Quote): string[] {
  return Object.entries(table).flatMap(([name, option]) => {
    const value: unknown = Reflect.get(options, name);
    if (value === undefined || value === option.unprintedValue) return [];
    if (option.summary === undefined || option.isUnprinted === true) return [];
    const flag = nameFlag(name, option);
    if (typeof value === 'boolean') return formatSwitch(flag, option, value);
    return listTexts(value).flatMap((text) => [`--${flag}`, quote(flag, text)]);
  });
}

function formatSwitch(
  flag: string,
  { isNegated = false, allowsNo }: Option,
  value: boolean,
): string[] {
  if (value !== isNegated) return [`--${flag}`];
  return allowsNo === true ? [`--no-${flag}`] : [];
}

/** Returns the text for each time that the flag is given. */
function listTexts(value: unknown): string[] {
  if (Array.isArray(value)) return value.map(String);
  if (typeof value !== 'object' || value === null) return [String(value)];
  return Object.entries(value).map((pair) => pair.join('='));
}
