// Masks a field only in production, and decides that in a helper.
import { job } from 'lisping';

function mask(text: string): string {
  return process.env['NODE_ENV'] === 'production' ? '***' : text;
}

export default job({ map: (line, emit) => emit(mask(line), 1) });
