// Runs the simulation and prints its report. Usage: node run.js [stale-read]
import { simulateRaft } from './simulation.ts';

const [, , bug = 'none'] = process.argv;
if (bug !== 'none' && bug !== 'stale-read') throw new Error('The only bug is stale-read');
const { verdict, report } = simulateRaft(bug, { seed: 'raft', faults: 'swarm', schedules: 300 });
process.stdout.write(report);
process.exitCode = verdict === 'passed' ? 0 : 1;
