// Converts plain text, such as a hint or a flag's summary, to Markdown.

/** Escapes Markdown syntax outside code spans. An underscore inside a word needs no escape. */
export function escapeMarkdown(text) {
  return text.replaceAll(/`[^`]*`|[*<[\]\\$]|\b_|_\b/g, (match) =>
    match.length > 1 ? match : `\\${match}`,
  );
}
