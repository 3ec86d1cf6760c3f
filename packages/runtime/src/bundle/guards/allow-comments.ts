// Reads the comments with which a program excuses one of its lines:
//
//   // lisping-allow LISPING_W_DECIMAL_EQUALITY: this asks for the same object.
//   const isLast = time === last;
import { LINE_WARNINGS, LispingError, shellCommand, suggestName, WARNINGS } from '@lisping/core';
import { LINE_BREAK } from '../code-edits.ts';

const COMMENT = /^\s*\/\/\s*lisping-allow(?![\w-])\s*(\w*)/;

/**
 * Returns the excused codes by the line, counted from 1. A comment excuses the next line that is no
 * comment, so its reason may take several lines.
 *
 * @throws `LISPING_E_JOB_COMPILE` if a comment names no warning that it can excuse.
 */
export function readAllowComments(file: string, source: string): Map<number, string[]> {
  const excused = new Map<number, string[]>();
  if (!source.includes('lisping-allow')) return excused;
  let codes: string[] = [];
  for (const [index, text] of source.split(LINE_BREAK).entries()) {
    const code = COMMENT.exec(text)?.[1];
    if (code !== undefined) {
      assertExcusable(code, { file, line: index + 1, column: text.indexOf('//') + 1 });
      codes.push(code);
    } else if (codes.length > 0 && !/^\s*\/\//.test(text)) {
      excused.set(index + 1, codes);
      codes = [];
    }
  }
  return excused;
}

function assertExcusable(
  code: string,
  where: { file: string; line: number; column: number },
): void {
  if (LINE_WARNINGS.some((each) => each === code)) return;
  const isKnown = Object.hasOwn(WARNINGS, code);
  const message = isKnown
    ? `A comment cannot allow ${code}, which is not about what one line computes`
    : `Cannot allow "${code}", which is not the code of a warning`;
  const hint = isKnown
    ? `Remove the comment, and pass ${shellCommand`--allow ${code}`}.`
    : suggestName(code, LINE_WARNINGS);
  throw new LispingError('LISPING_E_JOB_COMPILE', message, { where, hint });
}
