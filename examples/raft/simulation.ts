// The simulation of Raft: its nodes, its checks, and the situations that the faults must bring
// about.
import {
  keyValueModel,
  linearizable,
  simulateMachines,
  type BaseFault,
  type MachinesResult,
  type NodeContext,
} from 'lisping/sim';
import { Client } from './client.ts';
import { MILLISECOND, SERVERS } from './messages.ts';
import { Server, type Bug, type Durable } from './server.ts';

/** A search by the swarm, or the replay of a failure. */
interface Schedules {
  readonly seed: string;
  readonly faults: 'swarm' | readonly BaseFault[];
  readonly schedules?: number;
}

export function simulateRaft(bug: Bug, schedules: Schedules): MachinesResult {
  const server = (context: NodeContext<Durable>): Server => new Server(context, bug);
  const client = (context: NodeContext): Client => new Client(context);
  return simulateMachines({
    ...schedules,
    nodes: { a: server, b: server, c: server, x: client, y: client },
    spare: ['x', 'y'],
    duration: 2000 * MILLISECOND,
    always: {
      'a term has one leader': ({ outputs }) => {
        const terms = outputs.flatMap(({ value }) => (value.kind === 'leads' ? [value.term] : []));
        return new Set(terms).size === terms.length;
      },
      'a committed entry never changes': {
        perRun() {
          // A server forgets in a crash what it has applied, so the check remembers the term of
          // each entry.
          const terms: number[] = [];
          return ({ machine }) => {
            for (const name of SERVERS) {
              for (const [index, { term }] of machine(name)?.applied.entries() ?? []) {
                terms[index] ??= term;
                if (terms[index] !== term) return `${name} applies another entry at ${index + 1}`;
              }
            }
            return true;
          };
        },
      },
    },
    eventually: {
      'the clients finish': ({ machine }) =>
        machine('x')?.isDone === true && machine('y')?.isDone === true,
    },
    atEnd: {
      'the store is linearizable': ({ history }) => linearizable(history, keyValueModel()),
    },
    sometimes: {
      'a leader changes with uncommitted entries': ({ outputs }) =>
        outputs.some(({ value }) => value.kind === 'leads' && value.uncommitted > 0),
      'a follower truncates its log': ({ outputs }) =>
        outputs.some(({ value }) => value.kind === 'truncates'),
      'two servers believe that they lead': ({ machine }) =>
        SERVERS.filter((name) => machine(name)?.role.kind === 'leader').length > 1,
    },
  });
}
