// Thrift's binary protocol, its frames, and its login by SASL. The bytes follow Thrift's
// specifications and RFC 4752.
import type { GssapiContext, GssapiRequest } from '@lisping/storage/hdfs';
import { caseCount } from '@lisping/test-support/cases';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { encodeMessage, readMessage } from '../../src/metastore/thrift/binary.ts';
import { ByteReader } from '../../src/metastore/thrift/byte-reader.ts';
import { logInWithKerberos } from '../../src/metastore/thrift/sasl.ts';
import { framedTransport, type Transport } from '../../src/metastore/thrift/transport.ts';
import {
  bool,
  i16,
  i32,
  MalformedReply,
  readBool,
  readI32,
  readList,
  readStruct,
  readText,
  readTextMap,
  struct,
  structList,
  text,
  textList,
  textMap,
} from '../../src/metastore/thrift/values.ts';

const hex = (digits: string): Buffer => Buffer.from(digits.replaceAll(/\s/g, ''), 'hex');
const frame = (content: string | Buffer): Buffer => {
  const bytes = Buffer.from(content);
  return Buffer.concat([Buffer.of(0, 0, 0, bytes.length), bytes]);
};

/** Returns a transport that delivers `chunks` and then ends, and that records what it is sent. */
function transportOf(...chunks: Buffer[]): Transport & { readonly sent: Buffer[] } {
  const sent: Buffer[] = [];
  const reader = new ByteReader(async () => chunks.shift() ?? Promise.reject(new Error('the end')));
  return { reader, sent, write: async (bytes) => void sent.push(bytes) };
}

const MESSAGE = {
  type: 2,
  method: 'f',
  sequence: 258,
  fields: {
    0: structList([{ 1: bool(true) }, {}]),
    1: i16(-1),
    2: textMap({ é: '' }),
    3: textList(['a', 'b']),
    300: struct({ 1: i32(-2), 2: bool(false), 3: text('') }),
  },
};
const BYTES = hex(`
  80010002 00000001 66 00000102
  0f 0000 0c 00000002  02 0001 01 00  00
  06 0001 ffff
  0d 0002 0b 0b 00000001  00000002 c3a9  00000000
  0f 0003 0b 00000002  00000001 61  00000001 62
  0c 012c  08 0001 fffffffe  02 0002 00  0b 0003 00000000  00
  00`);

describe('a message', () => {
  test('has the bytes of the specification', () => {
    expect(encodeMessage(MESSAGE)).toEqual(BYTES);
  });

  test('is read wherever the chunks or the frames end, and leaves the next message intact', async () => {
    const twice = Buffer.concat([BYTES, BYTES]);
    const frames = Buffer.concat([frame(twice.subarray(0, 9)), frame(twice.subarray(9))]);
    for (let at = 0; at <= BYTES.length + 9; at++) {
      const halves = (bytes: Buffer): Buffer[] => [bytes.subarray(0, at), bytes.subarray(at)];
      for (const { reader } of [
        transportOf(...halves(twice)),
        framedTransport(transportOf(...halves(frames))),
        framedTransport(transportOf(...halves(twice).map(frame))),
      ]) {
        const read = [await readMessage(reader), await readMessage(reader)];
        expect(Buffer.concat(read.map(encodeMessage)).equals(twice)).toBe(true);
      }
    }
    const bytes = [...BYTES].map((byte) => Buffer.of(byte));
    expect(await readMessage(transportOf(...bytes).reader)).toEqual(MESSAGE);
  });

  test('that is cut at any length is an error', async () => {
    for (let length = 0; length < BYTES.length; length++) {
      const { reader } = transportOf(BYTES.subarray(0, length));
      await expect(readMessage(reader)).rejects.toThrow('the end');
    }
  });

  test('that is damaged is read, or is refused as malformed or cut', async () => {
    const patch = fc.uint8Array({ minLength: 1, maxLength: 4 });
    const place = fc.noBias(fc.nat(BYTES.length - 4));
    const property = fc.asyncProperty(place, patch, async (at, changed) => {
      const bytes = Buffer.from(BYTES);
      bytes.set(changed, at);
      await readMessage(transportOf(bytes).reader).catch((error: Error) => {
        if (!(error instanceof MalformedReply)) expect(error.message).toBe('the end');
      });
    });
    await fc.assert(property, { numRuns: caseCount(2000, { quick: 100 }), seed: 1 });
  });

  test('keeps the values that Lisping does not use, so that they can be sent back', async () => {
    const bytes = hex(`
      80010001 00000000 00000000
      03 0001 7f
      04 0002 400921fb54442d18
      0a 0003 7fffffffffffffff
      0e 0004 08 00000001 00000005
      10 0005 00112233445566778899aabbccddeeff
      0b 0006 00000002 ff00
      0d 0007 0f 06 00000001  0b 00000000  0009
      00`);
    expect(encodeMessage(await readMessage(transportOf(bytes).reader))).toEqual(bytes);
  });

  test('is sent in one frame, and a frame may not be larger than 256 MiB', async () => {
    const below = transportOf(hex('10000001'));
    const framed = framedTransport(below);
    await framed.write(BYTES);
    expect(below.sent).toEqual([frame(BYTES)]);
    await expect(readMessage(framed.reader)).rejects.toThrow('the limit of 256 MiB');
  });
});

test('a field that is not set is empty, and one of another type is an error', () => {
  const readers = [readText, readI32, readBool, readStruct, readList, readTextMap];
  expect(readers.map((read) => read())).toEqual(['', 0, false, {}, [], {}]);
  for (const read of readers) expect(() => read(i16(1))).toThrow('got 6');
});

describe('a login with Kerberos', () => {
  const [START, OK, BAD, ERROR, COMPLETE] = [1, 2, 3, 4, 5];
  const step = (status: number, content: string | Buffer = ''): Buffer =>
    Buffer.concat([Buffer.of(status), frame(content)]);
  const wrapped = (mark: 'signed' | 'sealed', content: string | Buffer): Buffer =>
    Buffer.concat([Buffer.from(mark), Buffer.from(content)]);
  const offering = (protections: number): Buffer[] => [
    step(OK, 'proof'),
    step(OK, wrapped('signed', Buffer.of(protections, 1, 0, 0))),
    step(COMPLETE),
  ];

  type Result = Awaited<ReturnType<GssapiContext['request']>>;
  const ok = (content: string | Buffer): Result => ({ kind: 'ok', bytes: Buffer.from(content) });

  /**
   * Answers as GSSAPI would with a KDC that knows `names`. A mark before a message stands for its
   * protection.
   */
  function answer(request: GssapiRequest, names: readonly string[]): Result {
    if (request.kind === 'start') {
      const name = `${request.mechanism} ${request.server.type} ${request.server.text}`;
      return names.includes(name) ? ok('ticket') : { kind: 'failed', reason: `No ${name}` };
    }
    if (request.kind === 'wrap')
      return ok(wrapped(request.encrypts ? 'sealed' : 'signed', request.bytes));
    const valid = request.kind === 'verify' ? /^proof$/ : /^(signed|sealed)/;
    const isValid = valid.test(request.bytes.toString('latin1'));
    return isValid ? ok(request.bytes.subarray(6)) : { kind: 'failed', reason: 'Forged' };
  }

  function logIn(socket: Transport, names = ['kerberos principal hive/hms@REALM']) {
    const request = async (each: GssapiRequest) => answer(each, names);
    // The login uses no other member.
    const context = { url: new URL('thrift://hms:9083'), request } as GssapiContext;
    return logInWithKerberos(socket, context, 'hive/_HOST@REALM');
  }

  test.each([
    [0b001, '01000000', Buffer.from('call')],
    [0b011, '02ffffff', wrapped('signed', 'call')],
    [0b111, '04ffffff', wrapped('sealed', 'call')],
  ])('takes the strongest protection of the offer %i', async (offer, choice, call) => {
    const replies = ['re', 'ply'].map((part) =>
      frame(offer === 1 ? part : wrapped('signed', part)),
    );
    const received = Buffer.concat([...offering(offer), ...replies]);
    const socket = transportOf(...Array.from(received, (byte) => Buffer.of(byte)));
    const transport = await logIn(socket);
    await transport.write(Buffer.from('call'));
    expect(Buffer.concat(socket.sent)).toEqual(
      Buffer.concat([
        step(START, 'GSSAPI'),
        step(OK, 'ticket'),
        step(OK),
        step(COMPLETE, wrapped('signed', hex(choice))),
        frame(call),
      ]),
    );
    expect((await transport.reader.read(5)).toString()).toBe('reply');
  });

  test('lets Kerberos resolve the host if the KDC does not know the exact principal', async () => {
    await logIn(transportOf(...offering(1)), ['kerberos service hive@hms']);
    await expect(logIn(transportOf(), [])).rejects.toThrow('No kerberos principal hive/hms@REALM');
  });

  test.each([0, 1, 2])(
    'fails if the server rejects step %i, or answers out of turn',
    async (at) => {
      const logInWith = (status: number) =>
        logIn(transportOf(...offering(1).with(at, step(status))));
      for (const status of [BAD, ERROR])
        await expect(logInWith(status)).rejects.toThrow('rejected your ticket');
      await expect(logInWith(at === 2 ? OK : COMPLETE)).rejects.toThrow('not a step');
    },
  );

  test.each([
    ['cannot verify', offering(1).with(0, step(OK, 'forged'))],
    ['cannot unwrap', offering(1).with(1, step(OK, hex('01000000')))],
    ['no known protection', offering(0b1000)],
  ])('does not trust a server: %s', async (message, received) => {
    await expect(logIn(transportOf(...received))).rejects.toThrow(message);
  });

  test('does not accept an unprotected reply after it has chosen protection', async () => {
    const { reader } = await logIn(transportOf(...offering(2), frame('forged reply')));
    await expect(reader.read(1)).rejects.toMatchObject({ code: 'LISPING_E_KERBEROS' });
  });
});
