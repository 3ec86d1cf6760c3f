// Lowercases the words after it has counted them, but then adds up the counts of each.
import { lines, read } from 'lisping';

export default read('reviews', lines())
  .flatMap((line) => line.split(' ').map((word) => ({ word })))
  .groupBy('word')
  .aggregate((a) => ({ count: a.count() }))
  .map(({ word, count }) => ({ word: word.toLowerCase(), count }))
  .groupBy('word')
  .aggregate((a) => ({ count: a.sum('count') }));
