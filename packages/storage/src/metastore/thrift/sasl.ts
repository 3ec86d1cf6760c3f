// Logs in with the user's Kerberos ticket, by SASL's mechanism GSSAPI (RFC 4752). Each message of
// the login is a status byte and a frame:
//
//   client                                   server
//   START "GSSAPI", OK ticket           →
//                                       ←    OK proof of the server's identity
//   OK (empty)                          →
//                                       ←    OK signed offer of protections
//   COMPLETE signed choice              →
//                                       ←    COMPLETE
//
// Each later message is a frame, which is signed or encrypted if the chosen protection says so.
import {
  kerberosError,
  noTokenError,
  rejectedError,
  type GssapiContext,
  type GssapiRequest,
} from '@lisping/storage/hdfs';
import { encodeFrame, NotThrift } from './binary.ts';
import { ByteReader } from './byte-reader.ts';
import { framedTransport, type Transport } from './transport.ts';
import { MalformedReply } from './values.ts';

const STATUS = { start: 1, ok: 2, bad: 3, error: 4, complete: 5 } as const;
/**
 * The values of `hadoop.rpc.protection`, from the strongest to the weakest, with their bits in an
 * offer.
 */
const PROTECTION = { privacy: 4, integrity: 2, authentication: 1 } as const;

/** Whether a call without a login has failed because the server expects one. */
export function isLoginDemand(error: unknown): boolean {
  return error instanceof NotThrift && isRejection(error.start.readUInt8());
}

/**
 * Returns the transport for the calls. `principal` is the server's, in which `_HOST` stands for its
 * host.
 *
 * @throws `LISPING_E_KERBEROS` if there is no ticket, or if either side does not accept the other.
 */
export async function logInWithKerberos(
  socket: Transport,
  context: GssapiContext,
  principal: string,
): Promise<Transport> {
  const send = (status: number, bytes: Buffer): Promise<void> =>
    socket.write(Buffer.concat([Buffer.of(status), encodeFrame(bytes)]));
  const exchange = async (status: number, bytes: Buffer): Promise<Buffer> => {
    await send(status, bytes);
    const answer = (await socket.reader.read(1)).readUInt8();
    if (isRejection(answer)) throw rejectedError(context.url);
    if (answer !== status) throw new MalformedReply('it is not a step of a Kerberos login');
    return await socket.reader.readFrame();
  };

  const ticket = await fetchTicket(context, principal);
  await send(STATUS.start, Buffer.from('GSSAPI'));
  const proof = await exchange(STATUS.ok, ticket);
  const offer = await exchange(STATUS.ok, await perform(context, { kind: 'verify', bytes: proof }));
  const protection = chooseProtection(await perform(context, { kind: 'unwrap', bytes: offer }));
  const choice = await perform(context, {
    kind: 'wrap',
    bytes: encodeChoice(protection),
    encrypts: false,
  });
  await exchange(STATUS.complete, choice);
  if (protection === PROTECTION.authentication) return framedTransport(socket);
  return protectedTransport(socket, context, protection === PROTECTION.privacy);
}

function isRejection(status: number): boolean {
  return status === STATUS.bad || status === STATUS.error;
}

async function fetchTicket(context: GssapiContext, pattern: string): Promise<Buffer> {
  const { url } = context;
  const principal = pattern.replace('/_HOST', `/${url.hostname}`);
  const start = { kind: 'start', mechanism: 'kerberos' } as const;
  const exact = await context.request({ ...start, server: { type: 'principal', text: principal } });
  if (exact.kind === 'ok') return exact.bytes;
  if (exact.kind === 'unavailable') {
    throw kerberosError(
      url,
      'GSSAPI is not available',
      'Run the command on Linux, with MIT Kerberos (libgssapi_krb5.so.2) and the optional npm package koffi installed.',
    );
  }
  // The host may be a short name or an alias. Like Hive's client, let the Kerberos library resolve
  // the host and its realm.
  const text = principal.replace(/@.*/, '').replace('/', '@');
  const resolved = await context.request({ ...start, server: { type: 'service', text } });
  if (resolved.kind === 'ok') return resolved.bytes;
  throw noTokenError(context, exact.reason, principal);
}

function chooseProtection([offered = 0]: Buffer): number {
  const protection = Object.values(PROTECTION).find((bit) => (offered & bit) !== 0);
  if (protection === undefined) throw new MalformedReply('it offers no known protection');
  return protection;
}

/**
 * The last three bytes limit the size of a protected frame from the server. They must be 0 if none
 * is protected.
 */
function encodeChoice(protection: number): Buffer {
  const size = protection === PROTECTION.authentication ? 0 : 0xff;
  return Buffer.of(protection, size, size, size);
}

function protectedTransport(
  socket: Transport,
  context: GssapiContext,
  encrypts: boolean,
): Transport {
  return {
    reader: new ByteReader(
      async () =>
        await perform(context, { kind: 'unwrap', bytes: await socket.reader.readFrame() }),
    ),
    async write(bytes) {
      await socket.write(encodeFrame(await perform(context, { kind: 'wrap', bytes, encrypts })));
    },
  };
}

async function perform(context: GssapiContext, request: GssapiRequest): Promise<Buffer> {
  const result = await context.request(request);
  if (result.kind === 'ok') return result.bytes;
  const reason = result.kind === 'failed' ? result.reason : result.kind;
  throw kerberosError(context.url, `GSSAPI cannot ${request.kind} a message (${reason})`);
}
