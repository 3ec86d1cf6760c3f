// HDFS delegation tokens. A token lets a process without a Kerberos ticket act as the token's
// owner: a DataNode, a YARN container or a replica. It is valid until it is canceled or expires.
import { isLispingError, parseJson } from '@lisping/core';
import * as v from 'valibot';
import { invalidResponse, RejectedToken } from './failure.ts';
import { type TextResponse } from './http/body.ts';
import { createClient, type Client, type Operation } from './http/client.ts';
import type { DataLocation } from './http/redirect.ts';
import type { HdfsOptions, RetryConfig } from './options.ts';

/**
 * Short timeouts for canceling a token. A cancellation delays the exit, also after Ctrl-C, and the
 * token expires in any case.
 */
const CANCEL_RETRY_CONFIG: Partial<RetryConfig> = {
  connectTimeoutMs: 3_000,
  responseTimeoutMs: 3_000,
  idleTimeoutMs: 3_000,
  unavailableTimeoutMs: 3_000,
  maxAttempts: 1,
};

const TokenResponse = v.object({ Token: v.nullable(v.object({ urlString: v.string() })) });

/** Returns a new token in its URL form, or null if the NameNode has no Kerberos. */
export function getToken(
  options: HdfsOptions,
  parameters: Operation['parameters'] = {},
): Promise<string | null> {
  return request(options, { method: 'GET', op: 'GETDELEGATIONTOKEN', parameters }, (reply) => {
    const parsed = v.safeParse(TokenResponse, parseJson(reply.text));
    // Do not quote the response, which may contain a token.
    if (!parsed.success) throw invalidResponse(reply.from, 'malformed delegation token');
    return parsed.output.Token?.urlString ?? null;
  });
}

/** Cancels a token. A failure is reported to `options.onWait`, and not thrown. */
export async function cancelToken(options: HdfsOptions, token: string): Promise<void> {
  const quick = { ...options, retry: CANCEL_RETRY_CONFIG, onWait: () => undefined };
  const operation = { method: 'PUT', op: 'CANCELDELEGATIONTOKEN', parameters: { token } } as const;
  try {
    await request(quick, operation, () => undefined);
  } catch (error) {
    if (!isLispingError(error)) throw error;
    if (error instanceof RejectedToken) return; // it is invalid already
    options.onWait?.(`A delegation token stays valid until it expires. ${error.message}`);
  }
}

/** Authenticates with Kerberos, because a token cannot be used to get another. */
async function request<T>(
  { token: _token, ...options }: HdfsOptions,
  operation: Pick<Operation, 'method' | 'op' | 'parameters'>,
  read: (reply: TextResponse) => T,
): Promise<T> {
  const client = createClient(options);
  try {
    return await client.request({ ...operation, path: '/', idempotent: true }, read);
  } finally {
    client.transport.close();
  }
}

/**
 * With Kerberos, the NameNode issues a new token for every redirect to a DataNode, unless the
 * request has one. The returned client reuses the first until it expires, and `cancel` cancels it.
 */
export function withSharedToken(
  client: Client,
  options: HdfsOptions,
): { readonly client: Client; readonly cancel: () => Promise<void> } {
  /**
   * The tokens to cancel, of which the oldest is shared. There are several if concurrent requests
   * had none to share: after the first request failed, or after an expiry.
   */
  const tokens = new Set<string>();
  /** Later requests wait for it, so that they can use its token. It never rejects. */
  let firstRequest: Promise<unknown> | undefined;
  let cancellation: Promise<unknown> | undefined;
  const locate = async (operation: Operation): Promise<DataLocation> => {
    const [delegation] = tokens;
    const parameters = { ...operation.parameters, delegation };
    let location: DataLocation;
    try {
      location = await client.locate({ ...operation, parameters });
    } catch (error) {
      const isStale = error instanceof RejectedToken && delegation !== undefined;
      if (!isStale || cancellation !== undefined) throw error;
      tokens.delete(delegation);
      return await locate(operation);
    }
    const token = location.kind === 'redirect' && /[?&]delegation=([\w-]+)/.exec(location.target);
    if (token && options.token === undefined) tokens.add(token[1]!);
    return location;
  };
  return {
    client: {
      ...client,
      locate: async (operation) => {
        if (firstRequest !== undefined) await firstRequest;
        const located = locate(operation);
        firstRequest ??= located.catch(() => null);
        return await located;
      },
    },
    // Keep `tokens`, so that a late retry fails instead of getting a token that stays valid.
    cancel: async () => {
      cancellation ??= Promise.all([...tokens].map((token) => cancelToken(options, token)));
      await cancellation;
    },
  };
}
