// Loads nested orders from JSON Lines.
import { parquet } from 'lisping/job';
import { fromJson, nested } from './tables.ts';

export default fromJson.write(parquet({ schema: nested }));
