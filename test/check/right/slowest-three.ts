// Collects values in an array, but at most three. Its fold changes the accumulator in place.
import { job } from 'lisping';

function keep(top: number[], ...times: number[]): number[] {
  top.push(...times);
  top.sort((a, b) => b - a).splice(3);
  return top;
}

export default job({
  map(line, emit) {
    const [, , path = '', , millis] = line.split(' ');
    emit(path, Number(millis));
  },
  combine: {
    start: (): number[] => [],
    add: (top: number[], millis: number) => keep(top, millis),
    merge: (a: number[], b: number[]) => keep(a, ...b),
  },
  reduce(path, tops, emit) {
    const top: number[] = [];
    for (const each of tops) keep(top, ...each);
    emit(path, top);
  },
});
