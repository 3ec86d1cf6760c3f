// Compares what a command has printed with an output block of the documentation.
//
// A block shows real output, so it has times, seeds and hashes that differ in the next run. Both
// texts are therefore compared with those values masked. A block may also leave text out:
//
//   …                    alone on a line, it stands for any number of lines
//   error: Column "id…   at the end of a line, it stands for the rest of that line
//
// Anywhere else, an ellipsis must be one that the command has printed.

/** The values that vary between runs, machines or builds, each with the text that replaces it. */
const MASKS: readonly (readonly [RegExp, string])[] = [
  [/^\[(\d+\.\d{3}s|\d+m \d\ds)\] .*/g, ''], // a line of progress, which only a slow command prints
  [/\b\d+\.\d{3}s\b/g, '# s'], // a measured duration
  [/# m # s/g, '# s'], // a duration of a minute or more, in a row of figures
  // A file that a vacuum lists. The random name of its directory also decides the order of days.
  [/lisping-[0-9a-f-]{36}\/day=[\d-]{10}/g, 'lisping-#'],
  [/(?<=TypeScript |"version": ")\d+\.\d+\.\d+[\w.-]*/g, '#'], // a version
  [/\b[0-9a-f]{16}\b/g, '#'], // a hash
  [/(?<=^\d+ +)\d{4}-\d\d-\d\dT[\d:.]+Z(?= +(append|overwrite|restore) )/g, '#'], // a commit's time
  [/^\[\d{4}-\d\d-\d\d [\d:.]+\]/g, '[#]'], // the time of a line of a log
  [/"replica":"[0-9a-f]{12}","address":"127\.0\.0\.1:\d+"/g, '#'], // a replica's id and port
  [/ +/g, ' '], // the padding of a column, which depends on the other values
];

/** The rows of a summary whose figures are durations or statistics of a simulation. */
const ROW_OF_FIGURES = /^ +(Faults|Maps|Reduces|Trace|Duration) /;

/** Masks the values that vary. */
function withoutFigures(text: string): string {
  const maskLine = (line: string): string => {
    const start = ROW_OF_FIGURES.test(line) ? line.replaceAll(/\d[\d., ]*/g, '# ') : line;
    return MASKS.reduce((masked, [value, mask]) => masked.replaceAll(value, mask), start).trimEnd();
  };
  return text.split('\n').map(maskLine).join('\n').trim();
}

/** Returns true if `printed` is the output that the block `shown` shows. */
export function isShownBy(shown: string, printed: string): boolean {
  const lines = withoutFigures(shown).split('\n');
  return new RegExp(`^${lines.map(patternOfLine).join('')}$`).test(`${withoutFigures(printed)}\n`);
}

function patternOfLine(line: string): string {
  if (line.trim() === '…') return '(?:.*\\n)*?';
  const isCut = line.endsWith('…');
  const text = isCut ? line.slice(0, -1) : line;
  // The first line of a text has lost its indentation, so no line is held to it.
  return ` ?${RegExp.escape(text.trimStart())}${isCut ? '.*' : ''}\\n`;
}
