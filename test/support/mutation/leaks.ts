/**
 * Mutants that leak nondeterminism into the simulator: a clock, a random number, the host machine
 * or state left by an earlier run. They violate no invariant, so no checker detects them. The
 * determinism check must, by running the same schedule twice.
 */
import type { Edit } from './engine/mutant.ts';

type Environment = Readonly<Record<string, string>>;

export interface Leak {
  /** What the run wrongly depends on. */
  readonly source: string;
  readonly edits: readonly Edit[];
  /** Matches the first event at which the two runs differ. */
  readonly divergesAt: RegExp;
  /** For a source that is constant within a process: the environments of two separate processes. */
  readonly environments?: readonly [Environment, Environment];
}

const HEARTBEAT_FILE = 'core/src/protocol/replica/heartbeat.ts';
const SCHEDULER_FILE = 'core/src/protocol/primary/scheduler.ts';
const SET_TIMER = 'setTimer(state, HEARTBEAT_TIMER, heartbeat);';

/** Adds a declaration at module level, in front of the given text. */
function declare(file: string, before: string, declaration: string): Edit {
  return { file, anchor: before, replacement: `${declaration}\n${before}` };
}

/** Delays every heartbeat by `microseconds`, an expression that may use `moduleState`. */
function delayHeartbeats(source: string, microseconds: string, moduleState = ''): Leak {
  const replacement = SET_TIMER.replace(');', ` + ${microseconds});`);
  return {
    source,
    divergesAt: /^(replica-\d+) (started|timer)/,
    edits: [
      { file: HEARTBEAT_FILE, anchor: SET_TIMER, replacement },
      declare(HEARTBEAT_FILE, 'export function onHeartbeatTimer(', moduleState),
    ],
  };
}

/**
 * Makes the scheduler pick tasks in the order of a collection that outlives the schedule.
 *
 * @param collection The initial value of `seen`.
 * @param keys An expression for the task names in `seen`, in iteration order.
 * @param touch Statements that move `name` to the end of `seen`.
 */
function reorderTasks(source: string, collection: string, keys: string, touch: string): Leak {
  return {
    source,
    divergesAt: /^(primary|replica-\d+) /,
    edits: [
      {
        file: SCHEDULER_FILE,
        anchor: '    const task = queue.shift();\n    if (task === undefined) return undefined;',
        replacement: `const tasks = [];
          for (let next = queue.shift(); next !== undefined; next = queue.shift()) tasks.push(next);
          const nameOf = (task) => task.kind + task.index;
          tasks.sort((a, b) => ${keys}.indexOf(nameOf(a)) - ${keys}.indexOf(nameOf(b)));
          const task = tasks.shift();
          for (const rest of tasks) queue.push(rest);
          if (task === undefined) return undefined;
          const name = nameOf(task);
          ${touch}`,
      },
      declare(SCHEDULER_FILE, 'function takeFrom(', `const seen = ${collection};`),
    ],
  };
}

export const LEAKS: readonly Leak[] = [
  delayHeartbeats('Date.now()', '(Date.now() % 1000)'),
  delayHeartbeats('performance.now()', '(Math.floor(performance.now() * 1000) % 1000)'),
  delayHeartbeats('Math.random()', 'Math.floor(Math.random() * 1000)'),
  delayHeartbeats('heap usage', '(process.memoryUsage().heapUsed % 1000)'),
  delayHeartbeats('module-level state', '(++beats % 1000)', 'let beats = 0;'),
  delayHeartbeats(
    'the microtask queue',
    '(void turn(), turns)',
    'let turns = 0; const turn = async () => { await null; turns++; };',
  ),
  reorderTasks(
    'the insertion order of a shared Map',
    'new Map()',
    '[...seen.keys()]',
    'seen.delete(name); seen.set(name, true);',
  ),
  {
    ...delayHeartbeats('environment variables', 'Object.keys(process.env).length'),
    environments: [{}, { LISPING_LEAK: 'yes' }],
  },
  { ...delayHeartbeats('the process id', '(process.pid % 1000)'), environments: [{}, {}] },
  {
    ...delayHeartbeats('the time zone', '(new Date(0).getTimezoneOffset() + 1000)'),
    environments: [{ TZ: 'UTC' }, { TZ: 'Asia/Kolkata' }],
  },
  {
    source: 'the locale',
    divergesAt: /^replica-\d+ executed (map|reduce)-\d+/,
    edits: [
      {
        file: 'core/src/records/task/counters.ts',
        anchor: '.sort(compareStrings)',
        replacement: '.sort((a, b) => a.localeCompare(b))',
      },
    ],
    // Swedish sorts ä after z.
    environments: [{ LC_ALL: 'en_US.UTF-8' }, { LC_ALL: 'sv_SE.UTF-8' }],
  },
];
