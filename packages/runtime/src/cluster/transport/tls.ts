// TLS 1.3 with a pre-shared key, which authenticates both ends without certificates.
//
// A cluster runs the code that it is sent, so it must never be reachable without authentication.
// Its owner has a handful of machines and no certificate authority, and with a shared key only has
// to copy one file. Everyone who has that file is fully trusted. Browsers, Prometheus and proxies
// that terminate TLS cannot connect, so `lisping status --web` serves the dashboard and the
// metrics.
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
