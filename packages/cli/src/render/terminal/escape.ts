// Escapes untrusted text for a terminal.

/** Control characters, and those that reverse the direction of the text after them. */
const CONTROLS = /(?!\n)[\p{Cc}\u202A-\u202E\u2066-\u2069]/gu;

/**
 * Replaces control characters by escape sequences, so that a record or a server response cannot
 * move the cursor or hide output. Line breaks are kept. The tabs that indent a Java stack trace
 * become spaces.
 */
export function escapeControls(text: string): string {
  return text
    .replaceAll('\r\n', '\n')
    .replaceAll(/\n\t+/g, '\n  ')
    .replaceAll(CONTROLS, escapeCharacter);
}

/** Like `escapeControls`, but also escapes line breaks, which a file or job name can contain. */
export function escapeLine(text: string): string {
  return escapeControls(text).replaceAll('\n', String.raw`\n`);
}

/**
 * Escapes the control characters of a command whose words `shellQuote` has quoted. It uses the
 * shell's notation `$'\x1b'`, so the command keeps its meaning. Tabs and line breaks are kept.
 */
export function escapeCommand(command: string): string {
  return command.replaceAll(CONTROLS, (character) => {
    if (character === '\t') return character;
    const bytes = Buffer.from(character)
      .toString('hex')
      .replaceAll(/../g, String.raw`\x$&`);
    return `'$'${bytes}''`;
  });
}

/** Escapes the control characters that `JSON.stringify` leaves in strings, such as U+009B. */
export function escapeJson(json: string): string {
  return json.replaceAll(
    CONTROLS,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/**
 * Makes every character of a record or an output line visible, including zero-width characters
 * and spaces at either end. `asciiOnly` tells apart texts that differ only in their Unicode form.
 */
export function escapeRecord(text: string, asciiOnly = false): string {
  if (text === '') return '(empty)';
  const invisible = asciiOnly ? /[^ -~]/gu : /(?! )[\p{C}\p{Z}]/gu;
  const escaped = text.replaceAll(invisible, escapeCharacter);
  return escaped.startsWith(' ') || escaped.endsWith(' ') ? `"${escaped}"` : escaped;
}

function escapeCharacter(character: string): string {
  if (character === '\t') return String.raw`\t`;
  if (character === '\r') return String.raw`\r`;
  if (character === '\n') return String.raw`\n`;
  const hex = (character.codePointAt(0) ?? 0).toString(16).padStart(2, '0');
  return hex.length === 2 ? `\\x${hex}` : `\\u{${hex}}`;
}
