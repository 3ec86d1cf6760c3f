// The kinds of test cluster.

export interface ClusterOptions {
  /** Kerberos, with a KDC of its own. */
  readonly secure: boolean;
  /** Two NameNodes and two ResourceManagers. */
  readonly ha: boolean;
  /** The number of NodeManagers. There is always one DataNode. */
  readonly nodes: number;
  /** Hadoop's version. */
  readonly version: string;
}

export const DEFAULT_OPTIONS: ClusterOptions = {
  secure: false,
  ha: false,
  nodes: 1,
  version: '3.4.2',
};
