// Numbers rows with a counter, which starts again in each task.
import { lines, read } from 'lisping';

let next = 0;

export default read('orders', lines()).map((line) => ({ id: next++, line }));
