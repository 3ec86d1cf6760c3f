// Runs a state machine of core on the real clock, and fulfills the duties that effects.ts gives a
// host: one call at a time, effects in order, and no call after the end.
//
// If LISPING_RECORD names a directory, each runner writes a file of JSON Lines there: first
// `{ role, options }`, then `{ method, args, effects }` for every call into the machine.
//
// A state machine does no I/O. Each call leaves a list of effects, such as "send this message" or
// "set this timer". The runner starts them, and passes their results back as further calls.
import { randomUUID } from 'node:crypto';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { assert } from '@lisping/core';
import type {
  Effect,
  EffectResult,
  Machine,
  Message,
  NodeId,
  TimerId,
} from '@lisping/core/protocol';

/** The effects that the runner leaves to its owner. */
export type HostEffect = Exclude<Effect, { kind: 'send' | 'set-timer' | 'cancel-timer' }>;

export interface MachineRunnerOptions {
  readonly role: 'primary' | 'replica' | 'client';
  /** The options with which the machine was created, for the recording. */
  readonly options: object;
  readonly send: (to: NodeId, message: Message) => void;
  /**
   * Starts an effect. For an asynchronous effect, it returns a promise of the result, or of null if
   * the attempt was abandoned.
   */
  readonly perform: (effect: HostEffect) => Promise<EffectResult | null> | void;
  /** Called at most once, if the machine or `perform` throws. The runner has then stopped. */
  readonly onError: (error: unknown) => void;
}

/** The arguments after `now` of a machine's method. */
type Arguments<Method> = Method extends (now: number, ...rest: infer Rest) => void ? Rest : never;

/** The clock of the state machines, in microseconds. */
export function now(): number {
  return Math.floor(performance.now() * 1000);
}

/**
 * Drives one state machine.
 *
 * @example
 * const runner = new MachineRunner(createClient(options), {
 *   role: 'client',
 *   options,
 *   send,
 *   perform,
 *   onError,
 * });
 * runner.call('start');
 * runner.call('receive', PRIMARY, message);
 */
export class MachineRunner<M extends Machine> {
  readonly #machine: M;
  readonly #host: MachineRunnerOptions;
  readonly #timers = new Map<TimerId, NodeJS.Timeout>();
  /** The running call, followed by the calls that were made while its effects were started. */
  readonly #calls: { method: keyof M; args: readonly unknown[] }[] = [];
  readonly #recording: string | undefined;
  #isStopped = false;

  constructor(machine: M, host: MachineRunnerOptions) {
    this.#machine = machine;
    this.#host = host;
    const directory = process.env['LISPING_RECORD'];
    if (directory) this.#recording = join(directory, `${host.role}-${randomUUID()}.jsonl`);
    this.#record({ role: host.role, options: host.options });
  }

  /** Calls a method of the machine with the current time and `args`, and starts its effects. */
  call<Method extends keyof M>(method: Method, ...args: Arguments<M[Method]>): void {
    this.#enqueue(method, args);
  }

  /**
   * Cancels the timers. Later calls and results are ignored, and so are effects not yet started.
   */
  stop(): void {
    this.#isStopped = true;
    this.#timers.forEach(clearTimeout);
  }

  #enqueue(method: keyof M, args: readonly unknown[]): void {
    if (this.#isStopped || this.#calls.push({ method, args }) > 1) return;
    try {
      for (const call of this.#calls) if (!this.#isStopped) this.#run(call.method, call.args);
    } catch (error) {
      this.#fail(error);
    }
    this.#calls.length = 0;
  }

  #run(method: keyof M, rest: readonly unknown[]): void {
    const target = this.#machine[method];
    assert(typeof target === 'function', 'the machine has the method');
    const args = [now(), ...rest];
    Reflect.apply(target, this.#machine, args);
    const effects = this.#machine.effects.splice(0);
    this.#record({ method, args, effects });
    for (const effect of effects) if (!this.#isStopped) this.#start(effect);
  }

  #start(effect: Effect): void {
    if (effect.kind === 'send') return this.#host.send(effect.to, effect.message);
    if (effect.kind === 'set-timer') return this.#setTimer(effect.timer, now() + effect.after);
    if (effect.kind === 'cancel-timer') return this.#cancelTimer(effect.timer);
    this.#host.perform(effect)?.then(
      (result) => {
        if (result !== null && 'effect' in effect) {
          this.#enqueue('completed', [effect.effect, result]);
        }
      },
      (error: unknown) => this.#fail(error),
    );
  }

  #setTimer(timer: TimerId, deadline: number): void {
    this.#cancelTimer(timer);
    const fire = (): void => {
      // Node's timers can fire up to a millisecond early.
      if (now() < deadline) return this.#setTimer(timer, deadline);
      this.#timers.delete(timer);
      this.#enqueue('timer', [timer]);
    };
    this.#timers.set(timer, setTimeout(fire, Math.max(1, Math.ceil((deadline - now()) / 1000))));
  }

  #cancelTimer(timer: TimerId): void {
    clearTimeout(this.#timers.get(timer));
    this.#timers.delete(timer);
  }

  #fail(error: unknown): void {
    if (this.#isStopped) return;
    this.stop();
    this.#host.onError(error);
  }

  #record(line: object): void {
    if (this.#recording !== undefined) appendFileSync(this.#recording, `${JSON.stringify(line)}\n`);
  }
}
