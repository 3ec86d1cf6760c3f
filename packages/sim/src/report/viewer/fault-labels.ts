/**
 * Places the labels in one row of faults, so that no label overlaps another label or the mark at
 * the start of a fault. Lengths are in pixels.
 *
 *   |replica-1: crashes    |replica-2: pau…|||     replica-3: crashes|
 *
 * Here the second label is shortened, the next three are omitted, and the last is on the left of
 * its mark. Zooming in makes room for them.
 */

/** A fault's label, and the position of its mark. */
export interface Label {
  readonly x: number;
  readonly text: string;
}

/** The space between a label and a mark. */
const GAP = 6;
/** A shorter text would not even name the node, so it is omitted. */
const CHARACTERS_MIN = 10;

/**
 * Returns the texts to draw, each with its left edge as `x`. `labels` must be sorted by `x`, and
 * lie between the two edges. `measure` returns the width of a text.
 */
export function placeLabels(
  labels: readonly Label[],
  edges: { readonly left: number; readonly right: number },
  measure: (text: string) => number,
): Label[] {
  const placed: Label[] = [];
  let usedUntil = edges.left;
  labels.forEach(({ x, text }, index) => {
    const next = labels[index + 1];
    const roomAfter = (next?.x ?? edges.right) - x - 2 * GAP;
    const roomBefore = x - usedUntil - 2 * GAP;
    // Only the last label may go to the left. Between two marks, it would seem to be the first's.
    const isBefore = next === undefined && roomAfter < measure(text) && roomAfter < roomBefore;
    const shown = shortenToFit(text, isBefore ? roomBefore : roomAfter, measure);
    usedUntil = x;
    if (shown === null) return;
    const left = isBefore ? x - GAP - measure(shown) : x + GAP;
    placed.push({ x: left, text: shown });
    usedUntil = left + measure(shown);
  });
  return placed;
}

/** Returns the text, or its start with an ellipsis, or null if too little of it fits in `room`. */
function shortenToFit(
  text: string,
  room: number,
  measure: (text: string) => number,
): string | null {
  if (measure(text) <= room) return text;
  let fitting: string | null = null;
  for (let length = CHARACTERS_MIN; length < text.length; length++) {
    const shortened = `${text.slice(0, length)}…`;
    if (measure(shortened) > room) break;
    fitting = shortened;
  }
  return fitting;
}
