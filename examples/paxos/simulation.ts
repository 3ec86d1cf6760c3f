// The simulation of Paxos: its nodes, its faults and its checks.
import { simulateMachines, type MachinesResult, type NodeContext } from 'lisping/sim';
import { acceptor, proposer, type Bug } from './paxos.ts';

export function simulatePaxos(bug: Bug, seed: string, schedules: number): MachinesResult {
  const bootAcceptor = (context: Parameters<typeof acceptor>[0]): ReturnType<typeof acceptor> =>
    acceptor(context, bug);
  return simulateMachines({
    nodes: {
      a: bootAcceptor,
      b: bootAcceptor,
      c: bootAcceptor,
      red: (context: NodeContext) => proposer(context, 0, bug),
      blue: (context: NodeContext) => proposer(context, 1, bug),
    },
    seed,
    schedules,
    faults: 'swarm',
    always: {
      'only one value is chosen': ({ outputs }) => {
        const values = new Set(outputs.map(({ value }) => value));
        return values.size <= 1 || [...values].join(' and ');
      },
    },
    eventually: {
      'both proposers learn it': ({ machine }) =>
        Boolean(machine('red')?.chosen && machine('blue')?.chosen),
    },
  });
}
