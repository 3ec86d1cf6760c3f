/**
 * The protocol of the benchmark: each follower sends a heartbeat every 50 ms for 20 s, and the
 * leader answers it. The program prints the number of delivered messages.
 *
 *     node heartbeats.js FOLLOWERS SCHEDULES
 */
import { simulateMachines, type Machine, type MachineEffect } from 'lisping/sim';

const BEATS = 400;
/** In microseconds. */
const INTERVAL = 50_000;

let delivered = 0;

function leader(): Machine {
  const effects: MachineEffect[] = [];
  return {
    effects,
    receive(_now, from, message) {
      delivered++;
      effects.push({ kind: 'send', to: from, message });
    },
  };
}

function follower(): Machine {
  const effects: MachineEffect[] = [];
  let beat = 0;
  const sendHeartbeat = (): void => {
    effects.push({ kind: 'send', to: 'leader', message: { beat } });
    beat++;
    if (beat < BEATS) effects.push({ kind: 'set-timer', timer: 'beat', after: INTERVAL });
  };
  return {
    effects,
    start: sendHeartbeat,
    timer: sendHeartbeat,
    receive() {
      delivered++;
    },
  };
}

const names = Array.from({ length: Number(process.argv[2]) }, (_, index) => `follower-${index}`);
const { verdict, report } = simulateMachines({
  nodes: { leader, ...Object.fromEntries(names.map((name) => [name, follower])) },
  seed: 'heartbeats',
  schedules: Number(process.argv[3]),
  maxEvents: Infinity,
  // madsim also runs each seed once.
  twice: false,
});
if (verdict !== 'passed') throw new Error(report);
console.log(delivered);
