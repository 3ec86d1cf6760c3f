// Replays a transcript: runs its commands on a new cluster and replaces the recorded output.
import { assert } from '@lisping/core';
import { DEFAULT_TIMING } from '../../../../src/protocol/index.ts';
import { Primary } from '../../../../src/protocol/primary/primary.ts';
import { assertJournalRoundTrip } from '../round-trips.ts';
import { COMMANDS, parseArguments } from './commands.ts';
import { perform } from './effects.ts';
import type { Process } from './process.ts';
import { parseTranscript, printTranscript, type Paragraph } from './transcript.ts';
import { World, formatLine } from './world.ts';

/** A world that asserts after each call of a primary that the journal rebuilds its state. */
class CheckedWorld extends World {
  override call(process: Process, action: () => void): void {
    super.call(process, action);
    if (process.machine instanceof Primary) assertJournalRoundTrip(process.machine, this.journal);
  }
}

export function replayTranscript(text: string): string {
  const world = new CheckedWorld(DEFAULT_TIMING, perform);
  const [first, ...rest] = parseTranscript(text);
  assert(first?.kind === 'comment', 'a transcript must start with a comment');
  const paragraphs: Paragraph[] = [first];
  try {
    for (const paragraph of rest) paragraphs.push(replayParagraph(world, paragraph));
  } catch (error) {
    const context = [
      ...printTranscript(paragraphs).split('\n'),
      ...world.lines.slice(-40).map(formatLine),
    ];
    throw new Error(`Transcript failed after:\n${context.join('\n')}`, { cause: error });
  }
  return printTranscript(paragraphs);
}

function replayParagraph(world: World, paragraph: Paragraph): Paragraph {
  if (paragraph.kind === 'comment') return paragraph;
  const { commands } = paragraph;
  const printed = commands.flatMap((command) => runCommand(world, command));
  return { kind: 'block', commands, printed };
}

/** Runs one command. Returns the events logged while it ran, followed by its own output. */
export function runCommand(world: World, command: string): string[] {
  const args = parseArguments(command);
  const handler = COMMANDS[args.verb];
  assert(
    handler !== undefined,
    `unknown command "${args.verb}". Commands: ${Object.keys(COMMANDS).join(', ')}`,
  );
  const output = handler(world, args) ?? [];
  const lines = world.lines.slice(world.printed).map(formatLine);
  world.printed = world.lines.length;
  return [...lines, ...output];
}
