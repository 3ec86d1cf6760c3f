// The faults that the proxy can inject between a client and HDFS. Each affects one request.

/** The server whose requests a fault applies to. */
export type Side = 'nameNode' | 'dataNode';

export type Fault =
  /** The connection is reset before the request is forwarded. */
  | { readonly kind: 'reset' }
  /** The request is executed, but the connection is reset before the response. */
  | { readonly kind: 'response-lost' }
  /** The request is neither forwarded nor answered. */
  | { readonly kind: 'silence' }
  /** HTTP 500 with a plain-text body. */
  | { readonly kind: 'error-500' }
  /** HTTP 403 with this RemoteException. */
  | { readonly kind: 'exception'; readonly exception: string }
  /** A response that is not HTTP. */
  | { readonly kind: 'garbage' }
  /** HTTP 200 with a login page, as from a captive portal. */
  | { readonly kind: 'page' }
  /** The body is truncated and the connection is reset. */
  | { readonly kind: 'cut'; readonly afterBytes: number }
  /** The body is truncated and the connection is closed cleanly. */
  | { readonly kind: 'closed'; readonly afterBytes: number }
  /** Like `closed`, but without a Content-Length, so HTTP cannot detect the truncation. */
  | { readonly kind: 'closed-without-length'; readonly afterBytes: number }
  /** The body is truncated, with a matching Content-Length. */
  | { readonly kind: 'short-length'; readonly afterBytes: number }
  /** The body has extra bytes, with a matching Content-Length. */
  | { readonly kind: 'too-long'; readonly moreBytes: number }
  /** The body stalls and the connection stays open. */
  | { readonly kind: 'stall'; readonly afterBytes: number }
  /** The upload is cut off on both sides, after HDFS has created the file. */
  | { readonly kind: 'upload-cut'; readonly afterBytes: number }
  /** The redirect points to a closed port. */
  | { readonly kind: 'dead-redirect' }
  /**
   * The connection is reset. The request is forwarded later, without its body, by `deliverLate`.
   */
  | { readonly kind: 'late' }
  /** The requests held back by `late` faults are forwarded just before this one. */
  | { readonly kind: 'overtaken' };

/** A fault and the request to inject it into. */
export interface PlannedFault {
  readonly side: Side;
  /** The operation to match. Default: any. */
  readonly op?: string;
  /** The number of matching requests to let through first. Default: 0. */
  readonly after?: number;
  readonly fault: Fault;
}
