/**
 * Finds the observers that subscribe to a hook. The five hooks that fire on nearly every event are
 * also indexed by the node's role and by the kind of message or effect, so an event reaches only
 * the observers that are interested in it.
 *
 * That index depends only on the observers' classes, so it is cached across runs. Rebuilding it for
 * every run took a tenth of the time of a small simulation.
 */
import type { Protocol } from './machine.ts';
import type { WorldObserver } from './observer.ts';

/** The number of distinct values of `Process.role`. */
export const MAX_ROLES = 4;

/** Interprets the `interest` of an observer. Each protocol defines its own. */
export interface InterestFilter<Interest> {
  wantsRole(interest: Interest, role: number): boolean;
  /** `code` is the message's `KeyReader.code`. */
  wantsMessage(interest: Interest, code: number): boolean;
  wantsEffect(interest: Interest, kind: string): boolean;
}

const NO_FILTER: InterestFilter<unknown> = {
  wantsRole: () => true,
  wantsMessage: () => true,
  wantsEffect: () => true,
};

const HOT_HOOKS = ['sent', 'delivered', 'timerFired', 'asked', 'completed'] as const;
type HotHook = (typeof HOT_HOOKS)[number];

/**
 * The subscribers of a hot hook, which is one that fires on nearly every event: their indices in
 * the list of observers, and their methods. Caching the methods avoids a megamorphic property
 * lookup per call.
 */
interface Subscribers<Method = unknown> {
  readonly indices: readonly number[];
  readonly methods: readonly Method[];
}

type SubscribersOf<P extends Protocol, H extends HotHook> = Subscribers<
  Required<WorldObserver<P>>[H]
>;

/** Observers that are known to implement hook `H`. */
type Implementing<O, H extends keyof O> = readonly (O & Required<Pick<O, H>>)[];

/** The fields of an observer that routing depends on. */
type Routable = { readonly [Field in HotHook | 'interest']?: unknown };

export class Dispatcher<P extends Protocol> {
  readonly observers: readonly WorldObserver<P>[];
  private readonly routes: Routes;
  private readonly byHook = new Map<PropertyKey, readonly object[]>();

  constructor(
    observers: readonly (WorldObserver<P> & P['hooks'])[],
    filter: InterestFilter<P['interest']> = NO_FILTER,
  ) {
    this.observers = observers;
    this.routes = routesFor(observers, filter);
  }

  /** The observers that implement an infrequent hook, in order. Their interests do not apply. */
  subscribers<H extends keyof WorldObserver<P>>(hook: H): Implementing<WorldObserver<P>, H>;
  subscribers<H extends keyof P['hooks']>(hook: H): Implementing<P['hooks'], H>;
  subscribers(hook: PropertyKey): readonly unknown[] {
    return this.byHook.get(hook) ?? this.findSubscribers(hook);
  }

  private findSubscribers(hook: PropertyKey): readonly object[] {
    const found = this.observers.filter((observer) => Reflect.get(observer, hook) !== undefined);
    this.byHook.set(hook, found);
    return found;
  }

  // The cached tables are shared by all protocols, so the casts restore the type of the methods.

  forSent(role: number, code: number): SubscribersOf<P, 'sent'> {
    return this.routes.sent.get(role, code) as SubscribersOf<P, 'sent'>;
  }

  forDelivered(role: number, code: number): SubscribersOf<P, 'delivered'> {
    return this.routes.delivered.get(role, code) as SubscribersOf<P, 'delivered'>;
  }

  forTimerFired(role: number): SubscribersOf<P, 'timerFired'> {
    return this.routes.timerFired.get(role, 0) as SubscribersOf<P, 'timerFired'>;
  }

  forAsked(role: number, kind: string): SubscribersOf<P, 'asked'> {
    return this.routes.asked.get(role, effectCode(kind)) as SubscribersOf<P, 'asked'>;
  }

  forCompleted(role: number, kind: string): SubscribersOf<P, 'completed'> {
    return this.routes.completed.get(role, effectCode(kind)) as SubscribersOf<P, 'completed'>;
  }
}

/** The effect kinds of all protocols, numbered in order of first use. */
const effectKinds: string[] = [];
const effectCodes = new Map<string, number>();

function effectCode(kind: string): number {
  let code = effectCodes.get(kind);
  if (code === undefined) {
    code = effectKinds.push(kind) - 1;
    effectCodes.set(kind, code);
  }
  return code;
}

type Wants = (interest: unknown, role: number, code: number) => boolean;

/** The subscribers of one hot hook by role and code. Entries are computed on first use. */
class RouteTable {
  private readonly entries: (Subscribers | undefined)[] = [];
  private readonly methods: readonly unknown[];
  private readonly interests: readonly unknown[];
  private readonly wants: Wants;

  constructor(hook: HotHook, observers: readonly Routable[], wants: Wants) {
    this.methods = observers.map((observer) => observer[hook]);
    this.interests = observers.map(({ interest }) => interest);
    this.wants = wants;
  }

  get(role: number, code: number): Subscribers {
    return (this.entries[code * MAX_ROLES + role] ??= this.compute(role, code));
  }

  private compute(role: number, code: number): Subscribers {
    const indices = [...this.methods.keys()].filter((index) => {
      if (this.methods[index] === undefined) return false;
      const interest = this.interests[index];
      return interest === undefined || this.wants(interest, role, code);
    });
    return { indices, methods: indices.map((index) => this.methods[index]) };
  }
}

/** The route tables for one list of observer classes. */
class Routes {
  readonly sent: RouteTable;
  readonly delivered: RouteTable;
  readonly timerFired: RouteTable;
  readonly asked: RouteTable;
  readonly completed: RouteTable;
  /**
   * The class of each observer. It is null if the class does not determine the hooks, as for an
   * object literal. Null matches no class, so such routes are never reused.
   */
  private readonly classes: readonly unknown[];

  constructor(observers: readonly Routable[], filter: InterestFilter<unknown>) {
    this.classes = observers.map((observer) => {
      const isUnique =
        observer.constructor === Object || HOT_HOOKS.some((hook) => Object.hasOwn(observer, hook));
      return isUnique ? null : observer.constructor;
    });
    const byRole: Wants = (interest, role) => filter.wantsRole(interest, role);
    const byMessage: Wants = (interest, role, code) =>
      filter.wantsRole(interest, role) && filter.wantsMessage(interest, code);
    const byEffect: Wants = (interest, role, code) =>
      filter.wantsRole(interest, role) && filter.wantsEffect(interest, effectKinds[code] ?? '');
    this.sent = new RouteTable('sent', observers, byMessage);
    this.delivered = new RouteTable('delivered', observers, byMessage);
    this.timerFired = new RouteTable('timerFired', observers, byRole);
    this.asked = new RouteTable('asked', observers, byEffect);
    this.completed = new RouteTable('completed', observers, byEffect);
  }

  /** True if these tables are also valid for `observers`. */
  matches(observers: readonly Routable[]): boolean {
    const { classes } = this;
    if (observers.length !== classes.length) return false;
    return observers.every(({ constructor }, index) => constructor === classes[index]);
  }
}

const NO_ROUTES = new Routes([], NO_FILTER);
/**
 * The most `Routes` to cache. Runs alternate between a few lists of observers, such as for one job
 * and for two.
 */
const MAX_CACHED = 8;
/** The routes of earlier runs, newest first. */
let cached: readonly Routes[] = [];

function routesFor(observers: readonly Routable[], filter: InterestFilter<unknown>): Routes {
  if (observers.length === 0) return NO_ROUTES;
  const found = cached.find((routes) => routes.matches(observers));
  if (found !== undefined) return found;
  const routes = new Routes(observers, filter);
  if (routes.matches(observers)) cached = [routes, ...cached].slice(0, MAX_CACHED);
  return routes;
}
