// Folds into an array whose order depends on the grouping, but `reduce` only counts its members.
import { job } from 'lisping';

const union = (a: string[], b: string[]): string[] => [...new Set([...a, ...b])];

export default job({
  map(line, emit) {
    const [, user = '', path = ''] = line.split(' ');
    emit(path, user);
  },
  combine: {
    start: (): string[] => [],
    add: (users: string[], user: string) => union(users, [user]),
    merge: union,
  },
  reduce(path, groups, emit) {
    let users: string[] = [];
    for (const group of groups) users = union(users, group);
    emit(path, users.length);
  },
});
