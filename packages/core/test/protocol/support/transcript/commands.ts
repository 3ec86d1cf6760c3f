// The commands of the transcript language. A command is a verb followed by words and `name=value`
// options. Each handler's comment gives its syntax.
import { assert, ERRORS, type ErrorCode } from '@lisping/core';
import {
  attemptName,
  epoch,
  incarnation,
  jobId,
  timingForLease,
  type Client,
  type Message,
  type NodeId,
  type StoreOperation,
} from '../../../../src/protocol/index.ts';
import { Replica } from '../../../../src/protocol/replica/replica.ts';
import { release, send } from './deliver.ts';
import { describeEntry, describeMessage, describeReplica } from './describe.ts';
import type { PausePoint } from './process.ts';
import {
  CLIENT,
  PRIMARY,
  isPrimaryNode,
  nodeName,
  parseNode,
  parseDuration,
  replicaNode,
} from './names.ts';
import type { Rule } from './network.ts';
import type { TaskRule } from './tasks.ts';
import { contains, type World } from './world.ts';

export interface Arguments {
  readonly verb: string;
  /** The arguments that are not options, in order. */
  readonly words: readonly string[];
  readonly options: ReadonlyMap<string, string>;
  /** The unparsed text after the verb. */
  readonly rest: string;
}

/** Runs a command. The lines that it returns are printed after the events that it caused. */
type Handler = (world: World, args: Arguments) => readonly string[] | void;

/** Replicas start this far apart, so that their heartbeats do not coincide. */
const REPLICA_START_INTERVAL = 10_000;
/** Long enough for the last replica to register. */
const REGISTRATION_TIME = 100_000;

export const COMMANDS: Readonly<Record<string, Handler>> = {
  // ------------------------------------------------------------------ cluster and jobs

  /**
   * `cluster [replicas=N] [slots=N] [page=N] [checkpoint=ENTRIES] [retained=JOBS] [logged]
   * [lease=DURATION]` starts all nodes. `logged` prints that. `lease` sets live timeouts.
   */
  cluster(world, args) {
    const lease = args.options.get('lease');
    const timing = lease === undefined ? world.timing : timingForLease(parseDuration(lease));
    world.timing = {
      ...timing,
      pageSize: numberOf(args, 'page', timing.pageSize),
      checkpointEntries: numberOf(args, 'checkpoint', timing.checkpointEntries),
      retainedJobs: numberOf(args, 'retained', timing.retainedJobs),
    };
    world.startPrimary(PRIMARY);
    for (let index = 1; index <= numberOf(args, 'replicas', 3); index++) {
      world.run(REPLICA_START_INTERVAL);
      world.startReplica(replicaNode(index), numberOf(args, 'slots', 1));
    }
    world.run(REGISTRATION_TIME);
    world.startClient();
    if (!args.words.includes('logged')) world.printed = world.lines.length;
  },

  /** `submit JOB [maps=N] [reduces=N] [output=DIRECTORY]` */
  submit(world, args) {
    const name = wordOf(args, 0);
    world.mapCounts.set(name, numberOf(args, 'maps', 2));
    callClient(world, (client) =>
      client.submit(world.now, {
        job: jobId(name),
        name,
        input: 'input',
        splitBytes: 100,
        reduces: numberOf(args, 'reduces', 1),
        output: args.options.get('output') ?? 'out',
        code: 'code',
        pass: 0,
        parameters: {},
      }),
    );
  },

  /** `attach JOB` */
  attach(world, args) {
    callClient(world, (client) => client.attach(world.now, jobId(wordOf(args, 0))));
  },

  /** `status` requests the cluster status. */
  status(world) {
    callClient(world, (client) => client.requestStatus(world.now));
  },

  /** `cancel JOB` */
  cancel(world, args) {
    callClient(world, (client) => client.cancel(world.now, jobId(wordOf(args, 0))));
  },

  /**
   * `task NAME [on=NODE] [run=N] [takes=DURATION] [stalls=PERCENT] [bytes=N] [output=LETTER]
   * [fails=CODE] [crashes=RECORD] [unavailable=CODE]` adds a rule. `task reset` removes all rules.
   */
  task(world, args) {
    if (args.rest === 'reset') world.tasks.clear();
    else world.tasks.add(parseTaskRule(args));
  },

  // ------------------------------------------------------------------ time

  /** `run DURATION` or `run until TEXT` advances the clock and prints what happens. */
  run: advance,

  /** `skip` is like `run`, but prints nothing. `expect` still sees the skipped lines. */
  skip(world, args) {
    advance(world, args);
    world.printed = world.lines.length;
  },

  // ------------------------------------------------------------------ network faults

  /** `hold [next] FROM -> TO [KIND]` delays messages until `release`. FROM and TO may be `*`. */
  hold: (world, args) => addRule(world, args, 'hold'),
  release: (world) => release(world),

  /** `drop [next] FROM -> TO [KIND]` drops messages until `heal`. */
  drop: (world, args) => addRule(world, args, 'drop'),

  /** `duplicate [next] FROM -> TO [KIND]` delivers messages twice. */
  duplicate: (world, args) => addRule(world, args, 'duplicate'),

  /** `stray FROM -> TO KIND [epoch=N]` sends a message that no correct node would send. */
  stray(world, args) {
    const [from, to] = [parseNode(wordOf(args, 0)), parseNode(wordOf(args, 2))];
    const envelope = { epoch: epoch(numberOf(args, 'epoch', 1)), incarnation: incarnation(0) };
    const job = jobId('stray');
    const attempt = { job, kind: 'map', task: 0, epoch: envelope.epoch, number: 0 } as const;
    const strays: Message[] = [
      { kind: 'epoch-notice', ...envelope },
      { kind: 'cancel', ...envelope, job, since: 0 },
      { kind: 'report-ack', ...envelope, attempt, verdict: 'rejected' },
    ];
    const message = strays.find(({ kind }) => kind === wordOf(args, 3));
    assert(message !== undefined, 'usage: stray FROM -> TO epoch-notice|cancel|report-ack');
    send(world, { from, to, message });
  },

  /**
   * `block fetches [from NODE] [by NODE] [timeout=DURATION]` breaks the data plane until `heal`.
   * Messages still arrive. `timeout` sets how long any fetch takes to fail.
   */
  block({ network }, args) {
    assert(args.words[0] === 'fetches', 'usage: block fetches [from NODE] [by NODE]');
    const nodeAfter = (word: string): NodeId | undefined =>
      args.words.includes(word) ? parseNode(wordOf(args, args.words.indexOf(word) + 1)) : undefined;
    network.blockedFetches.push({ source: nodeAfter('from'), reader: nodeAfter('by') });
    const timeout = args.options.get('timeout');
    if (timeout !== undefined) network.fetchTimeout = parseDuration(timeout);
  },

  heal({ network }) {
    network.remove('drop');
    network.blockedFetches = [];
  },

  // ------------------------------------------------------------------ process faults

  /** `crash NODE` */
  crash(world, args) {
    world.crash(parseNode(wordOf(args, 0)));
  },

  /** `drain REPLICA` begins a graceful shutdown. */
  drain(world, args) {
    const process = world.process(parseNode(wordOf(args, 0)));
    const { machine } = process;
    assert(machine instanceof Replica, 'only a replica can be drained');
    world.log(process.node, null, 'drains');
    world.call(process, () => machine.drain(world.now));
  },

  /** `restart NODE [disk=wiped]` */
  restart(world, args) {
    const node = parseNode(wordOf(args, 0));
    if (args.options.get('disk') === 'wiped') world.disks.wipe(node);
    world.log(node, null, 'restarts');
    if (isPrimaryNode(node)) world.startPrimary(node);
    else if (node === CLIENT) world.startClient();
    else world.startReplica(node);
  },

  /**
   * `start successor [lease=DURATION]` starts a second primary at another address.
   * `start NODE at=NODE` starts a new replica at the endpoint of another.
   */
  start(world, args) {
    const lease = args.options.get('lease');
    if (lease !== undefined) world.timing = timingForLease(parseDuration(lease));
    const node = parseNode(wordOf(args, 0));
    world.log(node, null, 'starts');
    if (isPrimaryNode(node)) world.startPrimary(node);
    else world.startReplica(node, 1, parseNode(args.options.get('at') ?? nodeName(node)));
  },

  /** `pause NODE`, or `pause primary before append|before check|after check of ENTRY` */
  pause(world, args) {
    const process = world.process(parseNode(wordOf(args, 0)));
    if (args.words.length === 1) return world.pause(process);
    process.breakpoint = { point: parsePausePoint(args), text: args.words.slice(4).join(' ') };
  },

  /** `resume NODE` */
  resume(world, args) {
    world.resume(world.process(parseNode(wordOf(args, 0))));
  },

  // ------------------------------------------------------------------ storage faults

  /** `corrupt map-N at NODE [partition=N]` */
  corrupt(world, args) {
    const map = Number(wordOf(args, 0).slice('map-'.length));
    world.disks.corrupt(parseNode(wordOf(args, 2)), map, numberOf(args, 'partition', 0));
  },

  /** `disk full|free at NODE`. A replica with a full disk cannot store the segments it fetches. */
  disk(world, args) {
    const node = parseNode(wordOf(args, 2));
    if (wordOf(args, 0) === 'full') world.disks.full.add(node);
    else world.disks.full.delete(node);
  },

  /**
   * `journal fail list|read` fails the next such operation. `journal truncate N` keeps N entries.
   */
  journal({ journal }, args) {
    if (wordOf(args, 0) === 'fail') return void journal.failing.add(`journal-${wordOf(args, 1)}`);
    assert(wordOf(args, 0) === 'truncate', 'usage: journal fail|truncate');
    for (const file of journal.epochs()) {
      journal.replace(file, journal.read(file).slice(0, Number(wordOf(args, 1))));
    }
  },

  /**
   * `store full|free`, `store delete PATH`,
   * `store unknown OPERATION` or `store slow OPERATION [takes=DURATION]`.
   * The last two affect only the next operation of that kind.
   */
  store(world, args) {
    const fault = wordOf(args, 0);
    switch (fault) {
      case 'full':
      case 'free':
        world.store.full = fault === 'full';
        return;
      case 'delete':
        return world.store.delete(wordOf(args, 1));
      case 'unknown':
        world.store.lostResponses.push(parseOperation(args));
        return;
      case 'slow':
        world.store.slow.set(
          parseOperation(args),
          parseDuration(args.options.get('takes') ?? '1s'),
        );
        return;
      default:
        assert(false, 'usage: store full|free|delete|unknown|slow');
    }
  },

  // ------------------------------------------------------------------ inspection

  /** `show scoreboard|journal|store|disks|held` prints the current state. */
  show(world, args) {
    switch (wordOf(args, 0)) {
      case 'scoreboard':
        return showScoreboard(world);
      case 'journal':
        return showJournal(world);
      case 'store':
        return world.store.print(world.contents);
      case 'disks':
        return showDisks(world);
      case 'held':
        return showHeld(world);
      default:
        return assert(false, 'usage: show scoreboard|journal|store|disks|held');
    }
  },

  /** `verbose on|off` controls whether heartbeats and other routine events are logged. */
  verbose(world, args) {
    world.verbose = wordOf(args, 0) === 'on';
  },

  /**
   * `expect TEXT` and `expect no TEXT` search the lines logged so far. `expect store FILE, ...`
   * checks the whole store. Unlike recorded output, an expectation is never re-recorded.
   */
  expect(world, { words: [first], rest }) {
    const isLogged = (text: string): boolean => world.lines.some((line) => contains(line, text));
    const text = rest.slice(rest.indexOf(' ') + 1);
    if (first === 'no') assert(!isLogged(text), `unexpected line containing "${text}"`);
    else if (first === 'store') {
      const actual = world.store.print(world.contents).join(', ');
      assert(actual === text, `expected the store to hold "${text}", got "${actual}"`);
    } else assert(isLogged(rest), `no line contains "${rest}"`);
  },
};

export function parseArguments(command: string): Arguments {
  const [verb = '', ...all] = command.split(' ');
  const isOption = (word: string): boolean => /^[a-z]+=/.test(word);
  return {
    verb,
    words: all.filter((word) => !isOption(word)),
    options: new Map(
      all.filter(isOption).map((word) => {
        const at = word.indexOf('=');
        return [word.slice(0, at), word.slice(at + 1)];
      }),
    ),
    rest: all.join(' '),
  };
}

function wordOf({ words, verb }: Arguments, index: number): string {
  const word = words[index];
  assert(word !== undefined, `${verb} is missing argument ${index + 1}`);
  return word;
}

function numberOf({ options }: Arguments, name: string, fallback: number): number {
  const text = options.get(name);
  return text === undefined ? fallback : Number(text);
}

function callClient(world: World, action: (client: Client) => void): void {
  const { client } = world;
  assert(client !== null, 'run `cluster` before submitting a job');
  world.call(world.process(CLIENT), () => action(client));
}

function advance(world: World, args: Arguments): void {
  if (args.words[0] === 'until') world.runUntil(args.rest.slice('until '.length));
  else world.run(parseDuration(wordOf(args, 0)));
}

function addRule(world: World, args: Arguments, action: Rule['action']): void {
  const isNext = args.words[0] === 'next';
  const [from, arrow, to, kind = '*'] = isNext ? args.words.slice(1) : args.words;
  assert(
    from !== undefined && to !== undefined && arrow === '->',
    `usage: ${args.verb} [next] FROM -> TO [KIND]`,
  );
  world.network.add({ action, from, to, kind, remaining: isNext ? 1 : Number.POSITIVE_INFINITY });
}

function parsePausePoint({ words }: Arguments): PausePoint {
  const point = words.slice(1, 4).join(' ');
  if (point === 'before append of') return 'before-append';
  if (point === 'before check of') return 'before-check';
  assert(point === 'after check of', `unknown pause point "${point}"`);
  return 'after-check';
}

function parseOperation(args: Arguments): StoreOperation['kind'] {
  const supported = ['make-output', 'make-temporary', 'upload', 'publish'] as const;
  const kind = supported.find((other) => other === wordOf(args, 1));
  assert(kind !== undefined, `the store operation must be one of ${supported.join(', ')}`);
  return kind;
}

function parseTaskRule(args: Arguments): TaskRule {
  const rule: { -readonly [K in keyof TaskRule]: TaskRule[K] } = { task: wordOf(args, 0) };
  const isErrorCode = (name: string): name is ErrorCode => name in ERRORS;
  for (const [name, value] of args.options) {
    if (name === 'on') rule.on = value;
    else if (name === 'run') rule.run = Number(value);
    else if (name === 'takes') rule.duration = parseDuration(value);
    else if (name === 'stalls') rule.stallsAt = Number.parseInt(value) / 100;
    else if (name === 'bytes') rule.bytes = Number(value);
    else if (name === 'output') rule.output = value;
    else if (name === 'crashes') rule.crashesAt = Number(value);
    else if (name === 'unavailable' && isErrorCode(value)) rule.unavailable = value;
    else if (name === 'fails' && isErrorCode(value)) rule.fails = value;
    else assert(false, `invalid task option ${name}=${value}`);
  }
  return rule;
}

function showScoreboard(world: World): string[] {
  assert(world.primary !== null, 'no primary has been started');
  return world.primary.scoreboard().map(describeReplica);
}

function showJournal({ journal, contents }: World): string[] {
  return journal
    .epochs()
    .flatMap((epoch) =>
      journal.read(epoch).map((entry) => `epoch ${epoch}  ${describeEntry(contents, entry)}`),
    );
}

function showDisks(world: World): string[] {
  const lines: string[] = [];
  for (let index = 1; world.findProcess(replicaNode(index)) !== undefined; index++) {
    const node = replicaNode(index);
    const names = world.disks.outputs(node).map((output) => attemptName(output.attempt));
    lines.push(`${nodeName(node)}  ${names.join(', ') || '(empty)'}`);
  }
  return lines;
}

function showHeld(world: World): string[] {
  return world.network
    .held()
    .map(
      ({ from, to, message }) =>
        `${nodeName(from)} -> ${nodeName(to)}: ${describeMessage(world.contents, message)}`,
    );
}
