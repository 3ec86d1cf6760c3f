// Simplifies a pass for `lisping explain` and the report. Whether a join shuffles or broadcasts is
// chosen at run time, so a compiled pass has inputs for every choice. Users see only those of the
// shuffle.
import { isDefaultInput, type PassOutline } from '@lisping/core';

/** Returns the pass as it runs if no join becomes a broadcast. */
export function visiblePass(pass: PassOutline): PassOutline {
  const { inputs, operators, sideFiles } = pass;
  if (operators === undefined) return pass;
  const isVisible = (_: unknown, at: number): boolean =>
    inputs.slice(at, at + 1).every(isDefaultInput);
  const inMap = operators.inputs.filter(isVisible);
  const sides = [...inMap.flat(), ...operators.reduce].map(({ side }) => side);
  return {
    ...pass,
    inputs: inputs.filter(isVisible),
    operators: { ...operators, inputs: inMap },
    sideFiles: Object.fromEntries(
      Object.entries(sideFiles).filter(([, side]) => sides.includes(side)),
    ),
  };
}
