// Options of an HDFS client. Apart from `onWait` they are plain data, so they can be sent to a
// worker thread.

/** Timeouts and the retry budget. */
export interface RetryConfig {
  readonly connectTimeoutMs: number;
  /** Time to wait for the response headers. */
  readonly responseTimeoutMs: number;
  /** Time to wait for the next bytes of a body, in either direction. */
  readonly idleTimeoutMs: number;
  /** Total time to keep retrying a NameNode that is starting, in standby or in safe mode. */
  readonly unavailableTimeoutMs: number;
  /** Consecutive attempts per server that may fail without transferring a byte. */
  readonly maxAttempts: number;
  /** Backoff after the first failure. It doubles up to `maxBackoffMs`. */
  readonly backoffMs: number;
  readonly maxBackoffMs: number;
}

export const DEFAULT_RETRY_CONFIG: RetryConfig = {
  connectTimeoutMs: 10_000,
  responseTimeoutMs: 60_000,
  idleTimeoutMs: 60_000,
  unavailableTimeoutMs: 60_000,
  maxAttempts: 5,
  backoffMs: 100,
  maxBackoffMs: 5_000,
};

/** PEM certificates and key for HTTPS. `ca` defaults to Node's CAs plus NODE_EXTRA_CA_CERTS. */
export interface TlsOptions {
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
}

/** Where to reach HDFS, and how to authenticate. */
export interface HdfsOptions {
  /** The web URL of each NameNode of the nameservice, or of one HttpFS gateway. */
  readonly nameNodes: readonly string[];
  /** Sent as `user.name`, for simple authentication. */
  readonly user?: string;
  /** A delegation token from GETDELEGATIONTOKEN. It takes precedence over `user`. */
  readonly token?: string;
  /**
   * True if the user has not named the cluster. No request then has a token, a ticket or a cookie
   * (`named-clusters.ts`).
   */
  readonly isUntrusted?: boolean;
  /** The user to impersonate. The cluster must allow it (hadoop.proxyuser.*). */
  readonly doAs?: string;
  /**
   * Maps the addresses that DataNodes advertise to ones that are reachable from this machine:
   * `{ 'dn1': '10.0.0.7', 'dn2:9864': 'localhost:19864' }`.
   */
  readonly hosts?: Readonly<Record<string, string>>;
  readonly tls?: TlsOptions;
  /** The value of `fs.permissions.umask-mode`, for new files and directories. [default: 022] */
  readonly umask?: string | undefined;
  /** The value of `dfs.replication`, for new files. [default: that of the server] */
  readonly replication?: string | undefined;
  readonly retry?: Partial<RetryConfig>;
  /** Receives a message for the user before each retry, and when a cleanup fails. */
  readonly onWait?: (message: string) => void;
}
