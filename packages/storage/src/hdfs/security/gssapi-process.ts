// A child process that holds one security context of the system's GSSAPI library. It answers each
// request of its parent with one result, and ends when the parent does.

/**
 * A service such as `HTTP@HOST`, whose host and realm the library resolves by krb5.conf, or an
 * exact principal.
 */
export interface ServerName {
  readonly type: 'service' | 'principal';
  readonly text: string;
}

export type GssapiRequest =
  /** Gives the first token for the server. HTTP uses `spnego`, and SASL uses `kerberos`. */
  | {
      readonly kind: 'start';
      readonly mechanism: 'spnego' | 'kerberos';
      readonly server: ServerName;
    }
  /** Succeeds if the server's token proves that the server has the key of its principal. */
  | { readonly kind: 'verify'; readonly bytes: Buffer }
  /** Signs a message, and may encrypt it. */
  | { readonly kind: 'wrap'; readonly bytes: Buffer; readonly encrypts: boolean }
  | { readonly kind: 'unwrap'; readonly bytes: Buffer };

export type GssapiResult =
  | { readonly kind: 'ok'; readonly bytes: Buffer }
  | { readonly kind: 'failed'; readonly reason: string }
  /** koffi or the library cannot be loaded. */
  | { readonly kind: 'unavailable' };

/** A `gss_buffer_desc` or `gss_OID_desc`. */
interface Bytes {
  length?: number | bigint;
  value?: unknown;
}

const bytesOf = (value: Buffer): Bytes => ({ length: value.length, value });
const oid = (hex: string): Bytes => bytesOf(Buffer.from(hex, 'hex'));

// RFC 2744 defines the functions and constants, and RFCs 4178 and 1964 the mechanisms.
const FLAG = { mutual: 2, sequence: 8, privacy: 16, integrity: 32 };
const MECHANISMS = {
  spnego: { id: oid('2b0601050502'), flags: FLAG.mutual },
  kerberos: {
    id: oid('2a864886f712010202'),
    flags: FLAG.mutual | FLAG.sequence | FLAG.privacy | FLAG.integrity,
  },
};
const NAME_TYPES = { service: oid('2a864886f71201020104'), principal: oid('2a864886f71201020201') };
const COMPLETE = 0;
const CONTINUE_NEEDED = 1;
const GSS_CODE = 1;
const MECHANISM_CODE = 2;
const DEFAULT_CREDENTIAL = null;
const DEFAULT_MECHANISM = null;
const DEFAULT_LIFETIME = 0;
const DEFAULT_PROTECTION = 0;
const NO_CHANNEL_BINDINGS = null;
const UNUSED_OUTPUT = null;

type NativeFunction = (...values: unknown[]) => unknown;

interface Library extends Record<
  'importName' | 'initContext' | 'wrap' | 'unwrap' | 'displayStatus',
  NativeFunction
> {
  /** Copies a buffer that the library has allocated, and releases it. */
  take(buffer: Bytes): Buffer;
}

async function loadLibrary(): Promise<Library> {
  const { default: koffi } = await import('koffi');
  const library = koffi.load('libgssapi_krb5.so.2');
  koffi.struct('buffer', { length: 'size_t', value: 'void *' });
  koffi.struct('oid', { length: 'uint32_t', value: 'void *' });
  const declare = (name: string, parameters: string): NativeFunction =>
    library.func(`uint32_t ${name}(_Out_ uint32_t *minor, ${parameters})`);
  const release = declare('gss_release_buffer', 'buffer *bytes');
  return {
    importName: declare('gss_import_name', 'buffer *text, oid *type, _Out_ void **name'),
    initContext: declare(
      'gss_init_sec_context',
      `void *credential, _Inout_ void **context, void *name, oid *mechanism, uint32_t flags,
       uint32_t seconds, void *bindings, buffer *input, void *usedMechanism, _Out_ buffer *output,
       void *usedFlags, void *usedSeconds`,
    ),
    wrap: declare(
      'gss_wrap',
      'void *context, int encrypts, uint32_t protection, buffer *input, void *encrypted, _Out_ buffer *output',
    ),
    unwrap: declare(
      'gss_unwrap',
      'void *context, buffer *input, _Out_ buffer *output, void *encrypted, void *protection',
    ),
    displayStatus: declare(
      'gss_display_status',
      'uint32_t code, int type, void *mechanism, _Inout_ uint32_t *more, _Out_ buffer *text',
    ),
    take(buffer) {
      const length = Number(buffer.length ?? 0);
      if (length === 0) return Buffer.alloc(0);
      const copy = Buffer.from(new Uint8Array(koffi.view(buffer.value, length)));
      release([0], buffer);
      return copy;
    },
  };
}

class Context {
  readonly #library: Library;
  // koffi writes an output parameter to the only element of an array.
  readonly #minor = [0];
  readonly #name = [null];
  #handle = [null];
  #mechanism = MECHANISMS.spnego;

  constructor(library: Library) {
    this.#library = library;
  }

  answer(request: GssapiRequest): GssapiResult {
    const output: Bytes = {};
    const major = this.#perform(request, output);
    const success = request.kind === 'start' ? CONTINUE_NEEDED : COMPLETE;
    if (major === success) return { kind: 'ok', bytes: this.#library.take(output) };
    const [minor] = this.#minor;
    const reason =
      minor === 0 ? this.#describe(major, GSS_CODE) : this.#describe(minor, MECHANISM_CODE);
    return { kind: 'failed', reason };
  }

  /** Returns the major status. */
  #perform(request: GssapiRequest, output: Bytes): unknown {
    const { importName, wrap, unwrap } = this.#library;
    const [handle] = this.#handle;
    switch (request.kind) {
      case 'start': {
        const { text, type } = request.server;
        this.#handle = [null];
        this.#mechanism = MECHANISMS[request.mechanism];
        const major = importName(
          this.#minor,
          bytesOf(Buffer.from(text)),
          NAME_TYPES[type],
          this.#name,
        );
        return major === COMPLETE ? this.#step(null, output) : major;
      }
      case 'verify':
        return this.#step(bytesOf(request.bytes), output);
      case 'wrap':
        return wrap(
          this.#minor,
          handle,
          Number(request.encrypts),
          DEFAULT_PROTECTION,
          bytesOf(request.bytes),
          UNUSED_OUTPUT,
          output,
        );
      case 'unwrap':
        return unwrap(
          this.#minor,
          handle,
          bytesOf(request.bytes),
          output,
          UNUSED_OUTPUT,
          UNUSED_OUTPUT,
        );
    }
  }

  #step(input: Bytes | null, output: Bytes): unknown {
    return this.#library.initContext(
      this.#minor,
      DEFAULT_CREDENTIAL,
      this.#handle,
      this.#name[0],
      this.#mechanism.id,
      this.#mechanism.flags,
      DEFAULT_LIFETIME,
      NO_CHANNEL_BINDINGS,
      input,
      UNUSED_OUTPUT,
      output,
      UNUSED_OUTPUT,
      UNUSED_OUTPUT,
    );
  }

  #describe(code: unknown, type: number): string {
    const text: Bytes = {};
    this.#library.displayStatus([0], code, type, DEFAULT_MECHANISM, [0], text);
    return this.#library.take(text).toString().replaceAll('\0', '');
  }
}

const context = await loadLibrary().then(
  (library) => new Context(library),
  () => null,
);
process.on('message', (request: GssapiRequest) => {
  const result: GssapiResult = context?.answer(request) ?? { kind: 'unavailable' };
  process.send?.(result);
});
