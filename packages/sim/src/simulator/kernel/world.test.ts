import { nodeId, type NodeId } from '@lisping/core/protocol';
import { expect, test } from 'vitest';
import {
  EVENT,
  Network,
  Process,
  World,
  WorldMemory,
  type Host,
  type KeyReader,
  type Protocol,
  type StateMachine,
} from './index.ts';

interface EchoProtocol extends Protocol {
  readonly message: string;
  readonly effect:
    | { readonly kind: 'send'; readonly to: NodeId; readonly message: string }
    | { readonly kind: 'set-timer'; readonly timer: number; readonly after: number };
}

const KEYS: KeyReader<EchoProtocol> = {
  kind: null,
  low: 0,
  high: 0,
  code: 0,
  content: 0,
  repeats: true,
  read() {},
  digestOf: () => 0,
};

/** Logs its inputs. A server also echoes each message and runs a timer every 10 ms. */
class Echo implements StateMachine<EchoProtocol> {
  readonly effects: EchoProtocol['effect'][] = [];
  readonly log: string[] = [];
  private readonly isServer: boolean;
  constructor(isServer: boolean) {
    this.isServer = isServer;
  }
  start(): void {
    if (this.isServer) this.effects.push({ kind: 'set-timer', timer: 1, after: 10_000 });
  }
  receive(now: number, from: NodeId, message: string): void {
    this.log.push(`${now} ${message}`);
    if (this.isServer) this.effects.push({ kind: 'send', to: from, message });
  }
  timer(now: number): void {
    this.log.push(`${now} timer`);
    this.start();
  }
  completed(): void {}
}

/** A client and a server 100 µs apart. `logs` has one log per incarnation of each. */
function echoWorld() {
  const config = { latency: 100, jitter: 1, bytesPerMicrosecond: 1 };
  const world = new World(new WorldMemory(KEYS), new Network<EchoProtocol>('seed', config));
  const logs = { client: [] as string[][], server: [] as string[][] };
  const addProcess = (name: 'client' | 'server'): Process<EchoProtocol> => {
    const host: Host<EchoProtocol> = {
      boot() {
        const machine = new Echo(name === 'server');
        logs[name].push(machine.log);
        return machine;
      },
      perform() {},
      finish() {},
      serve() {},
      answered() {},
      timedOut() {},
      died() {},
    };
    const process = new Process(nodeId(world.processes.length), host, name);
    world.processes.push(process);
    world.start(process);
    return process;
  };
  const client = addProcess('client');
  const server = addProcess('server');
  const send = (message: string): void => {
    client.machine?.effects.push({ kind: 'send', to: server.node, message });
    if (client.machine !== null) world.drain(client, client.machine);
  };
  const runUntil = (time: number): void => {
    world.stopped = false;
    world.queue.add(time, EVENT.poll, 0);
    world.controller = { handleControlEvent: () => (world.stopped = true) };
    world.run(1000);
  };
  return { world, server, logs, send, runUntil };
}

test('a paused process gets its queued events in order when it resumes', () => {
  const { world, server, logs, send, runUntil } = echoWorld();
  world.pause(server);
  send('a');
  send('b');
  runUntil(15_000);
  expect(logs.server).toEqual([[]]);
  world.resume(server);
  runUntil(16_000);
  expect(logs.server).toEqual([['15000 a', '15000 b', '15000 timer']]);
  expect(logs.client).toEqual([['15100 a', '15100 b']]);
});

test('a crash discards the queued events and timers of a paused process', () => {
  const { world, server, logs, send, runUntil } = echoWorld();
  world.pause(server);
  send('a');
  runUntil(5_000);
  world.stop(server, 'crashed');
  runUntil(30_000);
  world.start(server);
  runUntil(45_000);
  expect(logs.server).toEqual([[], ['40000 timer']]);
});

test('a message in flight during a restart reaches the next incarnation', () => {
  const { world, server, logs, send, runUntil } = echoWorld();
  send('a');
  world.stop(server, 'crashed');
  world.start(server);
  runUntil(5_000);
  expect(logs).toEqual({ server: [[], ['100 a']], client: [['200 a']] });
});
