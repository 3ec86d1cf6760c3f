// A child process that performs one SPNEGO exchange through the system's GSSAPI library. It sends
// its parent a token for the host in its argument, then verifies the server's reply.
import { once } from 'node:events';

/** The outcome of one step. `token` is in base64. */
export type GssapiResult =
  | { readonly kind: 'ok'; readonly token: string }
  | { readonly kind: 'failed'; readonly reason: string }
  /** koffi or the library cannot be loaded. */
  | { readonly kind: 'unavailable' };

/** A `gss_buffer_desc` or `gss_OID_desc`. */
interface Bytes {
  length?: number | bigint;
  value?: unknown;
}

const bytesOf = (value: Buffer): Bytes => ({ length: value.length, value });

// RFC 2744 defines the functions and constants, and RFC 4178 the mechanism.
const SPNEGO = bytesOf(Buffer.from('2b0601050502', 'hex'));
const HOST_BASED_SERVICE = bytesOf(Buffer.from('2a864886f71201020104', 'hex'));
const MUTUAL_FLAG = 2;
const COMPLETE = 0;
const CONTINUE_NEEDED = 1;
const GSS_CODE = 1;
const MECHANISM_CODE = 2;
const DEFAULT_CREDENTIAL = null;
const DEFAULT_MECHANISM = null;
const DEFAULT_LIFETIME = 0;
const NO_CHANNEL_BINDINGS = null;
const UNUSED_OUTPUT = null;

/** Returns a function that takes the server's token, or null to begin. */
async function createContext(host: string): Promise<(reply: string | null) => GssapiResult> {
  const { default: koffi } = await import('koffi');
  const library = koffi.load('libgssapi_krb5.so.2');
  koffi.struct('buffer', { length: 'size_t', value: 'void *' });
  koffi.struct('oid', { length: 'uint32_t', value: 'void *' });
  const declare = (name: string, parameters: string): ((...values: unknown[]) => unknown) =>
    library.func(`uint32_t ${name}(_Out_ uint32_t *minor, ${parameters})`);
  const importName = declare('gss_import_name', 'buffer *text, oid *type, _Out_ void **name');
  const initContext = declare(
    'gss_init_sec_context',
    `void *credential, _Inout_ void **context, void *name, oid *mechanism, uint32_t flags,
     uint32_t seconds, void *bindings, buffer *input, void *usedMechanism, _Out_ buffer *output,
     void *usedFlags, void *usedSeconds`,
  );
  const displayStatus = declare(
    'gss_display_status',
    'uint32_t code, int type, void *mechanism, _Inout_ uint32_t *more, _Out_ buffer *text',
  );

  // Nothing is released, because the process ends after one exchange.
  const read = ({ length = 0, value }: Bytes): Buffer =>
    Number(length) === 0 ? Buffer.alloc(0) : Buffer.from(koffi.view(value, Number(length)));
  const describe = (code: unknown, type: number): string => {
    const text: Bytes = {};
    displayStatus([0], code, type, DEFAULT_MECHANISM, [0], text);
    return read(text).toString().replaceAll('\0', '');
  };

  // koffi writes an output parameter to the only element of an array.
  const [minor, name, context] = [[0], [null], [null]];
  const failure = (major: unknown): GssapiResult => ({
    kind: 'failed',
    reason: minor[0] === 0 ? describe(major, GSS_CODE) : describe(minor[0], MECHANISM_CODE),
  });
  const service = bytesOf(Buffer.from(`HTTP@${host}`));
  const importStatus = importName(minor, service, HOST_BASED_SERVICE, name);
  return (reply) => {
    if (importStatus !== COMPLETE) return failure(importStatus);
    const input = reply === null ? null : bytesOf(Buffer.from(reply, 'base64'));
    const output: Bytes = {};
    const major = initContext(
      minor,
      DEFAULT_CREDENTIAL,
      context,
      name[0],
      SPNEGO,
      MUTUAL_FLAG,
      DEFAULT_LIFETIME,
      NO_CHANNEL_BINDINGS,
      input,
      UNUSED_OUTPUT,
      output,
      UNUSED_OUTPUT,
      UNUSED_OUTPUT,
    );
    if (major !== (reply === null ? CONTINUE_NEEDED : COMPLETE)) return failure(major);
    return { kind: 'ok', token: read(output).toString('base64') };
  };
}

const send = (result: GssapiResult): unknown => process.send?.(result);
const step = await createContext(process.argv[2] ?? '').catch(() => null);
const replied = once(process, 'message');
send(step?.(null) ?? { kind: 'unavailable' });
void replied.then(([reply]) => step !== null && send(step(String(reply))));
