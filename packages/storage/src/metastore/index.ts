// A client of the Hive metastore. Import this module dynamically, so that other runs do not spend
// time on importing it.
export { findMetastore, type MetastoreClient } from './client.ts';
export { probeMetastore } from './probe.ts';
