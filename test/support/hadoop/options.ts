// The kinds of test cluster.

export interface ClusterOptions {
  /** Kerberos, with a KDC of its own. */
  readonly secure: boolean;
  /** Two NameNodes and two ResourceManagers. */
  readonly ha: boolean;
  /** The number of NodeManagers. Without `separateHosts`, there is one DataNode. */
  readonly nodes: number;
  /**
   * Each node is a host with its own DataNode. The caller must run under `onMaster`, without
   * `secure` or `ha`.
   */
  readonly separateHosts: boolean;
  /** Containers have Hadoop's default sizes, JVM options and ratio of virtual memory. */
  readonly defaultMemory: boolean;
  /** Hadoop's version. */
  readonly version: string;
}

export const DEFAULT_OPTIONS: ClusterOptions = {
  secure: false,
  ha: false,
  nodes: 1,
  separateHosts: false,
  defaultMemory: false,
  version: '3.4.2',
};
