// Escapes untrusted text for a terminal, and arguments for a shell.

/**
 * Replaces control characters by escape sequences, so that a record or a server response cannot
 * move the cursor or hide output. Line breaks are kept. The tabs that indent a Java stack trace
 * become spaces.
 */
export function escapeControls(text: string): string {
  return text
    .replaceAll('\r\n', '\n')
    .replaceAll(/\n\t+/g, '\n  ')
    .replaceAll(/(?!\n)\p{Cc}/gu, escapeCharacter);
}

/** Like `escapeControls`, but also escapes line breaks, which a file or job name can contain. */
export function escapeLine(text: string): string {
  return escapeControls(text).replaceAll('\n', String.raw`\n`);
}

function escapeCharacter(character: string): string {
  if (character === '\t') return String.raw`\t`;
  if (character === '\r') return String.raw`\r`;
  return String.raw`\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`;
}

/** Quotes an argument for a POSIX shell, if it needs quoting. */
export function shellQuote(text: string): string {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}
