// TLS 1.3 with a pre-shared key, which authenticates both ends without certificates (ADR 38).
import type { ConnectionOptions, TlsOptions } from 'node:tls';
import type { Secret } from './secret.ts';

const IDENTITY = 'lisping';
/** OpenSSL ties an external pre-shared key to SHA-256. */
const PROTOCOL = { minVersion: 'TLSv1.3', ciphers: 'TLS_AES_128_GCM_SHA256' } as const;

/** The server has no certificate, so a handshake without the key cannot succeed. */
export function serverTlsOptions({ key }: Secret): TlsOptions {
  return {
    ...PROTOCOL,
    pskCallback: (_socket, identity) => (identity === IDENTITY ? key.export() : null),
  };
}

/**
 * A server may ignore the offered key and present a certificate instead. The client must reject
 * every certificate, or any server with a publicly trusted one could pose as a node.
 */
export function clientTlsOptions({ key }: Secret): ConnectionOptions {
  return {
    ...PROTOCOL,
    pskCallback: () => ({ identity: IDENTITY, psk: key.export() }),
    ca: [],
    rejectUnauthorized: true, // overrides NODE_TLS_REJECT_UNAUTHORIZED=0
  };
}
