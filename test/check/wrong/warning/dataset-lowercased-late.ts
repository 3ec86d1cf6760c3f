// Lowercases the words after it has counted them, so "The" and "the" give two rows for "the".
import { lines, read } from 'lisping';

export default read('reviews', lines())
  .flatMap((line) => line.split(' ').map((word) => ({ word })))
  .groupBy('word')
  .aggregate((a) => ({ count: a.count() }))
  .map(({ word, count }) => ({ word: word.toLowerCase(), count }))
  .sortBy('word');
