// Runs the simulation and prints its report. Usage: node run.js [BUG]
import { BUGS } from './paxos.ts';
import { simulatePaxos } from './simulation.ts';

const [, , name = 'none'] = process.argv;
const bug = name === 'none' ? name : BUGS.find((known) => known === name);
if (bug === undefined) throw new Error(`BUG must be one of: ${BUGS.join(', ')}`);
const { verdict, report } = simulatePaxos(bug, 'paxos', bug === 'none' ? 1_000 : 20_000);
process.stdout.write(report);
process.exitCode = verdict === 'passed' ? 0 : 1;
