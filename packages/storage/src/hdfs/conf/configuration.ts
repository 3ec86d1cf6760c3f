// The type of a Hadoop configuration, whether it came from local files or from a server's /conf.

/** Property values by name. A missing property has Hadoop's default value. */
export type Configuration = ReadonlyMap<string, string>;
