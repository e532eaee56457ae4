/** The application's side of a supervisor. That is the subscriber, so that a canary keeps its seat while it restarts. */
import {
  ConfigNotReadyError,
  type ConfigSnapshot,
  type RequestOutcome,
  type SnapshotHandler,
  type SubscribeOptions,
  type SubscriptionFailure,
} from '@corral/live-config';
import {
  CLASS_COUNT,
  classOf,
  type Declaration,
  type FlagMeter,
  isCall,
  OTHER_CALLS,
  OTHER_REQUESTS,
  type Reservations,
  ROUTES_MAX,
  SubscriberCallbacks,
  valueAt,
} from '@corral/live-config/internal';
import { ownStatusOf } from '@corral/registry/internal';
import { HostClock } from '@corral/timing';
import { isMainThread } from 'node:worker_threads';
import { ConfigUsageError } from '../config/config-errors.js';
import type { CorralUses } from '../corral-options.js';
import { chosenName } from '../lifecycle/corral-process.js';
import type { ProcessState } from '../lifecycle/process-state.js';
import type { Subscription } from '../ports/ports.js';
import type { Registrar } from '../registration/registrar.js';
import {
  type CountedRequests,
  type Message,
  type Questions,
  send,
  type SentSnapshot,
  SUPERVISOR,
  type SupervisorInfo,
  type Verdict,
} from './messages.js';

let link: SupervisorLink | undefined;

/** The processes and threads that the application starts inherit the variable, but are not supervised. */
function supervisorInfo(): SupervisorInfo | undefined {
  const info = JSON.parse(process.env[SUPERVISOR] ?? 'null') as SupervisorInfo | null;
  return info?.pid === process.ppid && isMainThread ? info : undefined;
}

export const supervisorLink = (): SupervisorLink | undefined => supervisorInfo() && (link ??= new SupervisorLink());

/** Returns the name that the supervisor has chosen, because a rollout finds an instance by that. @throws ConfigUsageError */
export function supervisedName(uses: CorralUses): string | undefined {
  const [name, own] = [supervisorInfo()?.processName, chosenName(uses)];
  if (name === undefined || own === undefined || own === name) return name;
  throw new ConfigUsageError(
    `a process that restarts itself takes its name from the environment; set CORRAL_PROCESS_NAME=${own}`,
  );
}

const snapshotOf = (sent: SentSnapshot): ConfigSnapshot => ({
  ...sent,
  get: ((path: string) => valueAt(sent.values, path)) as ConfigSnapshot['get'],
});

export class SupervisorLink implements Subscription {
  current!: ConfigSnapshot;
  isStale = false;
  yieldsJobs = false;
  lastFailure: SubscriptionFailure | undefined;
  #callbacks: SubscriberCallbacks | undefined;
  #onFirst: ((error: string | undefined) => void) | undefined;
  #reservationsOf: ((snapshot: ConfigSnapshot) => Reservations) | undefined;
  #application: { readonly registrar: () => Registrar | undefined; readonly drain: () => Promise<void> } | undefined;
  readonly #requests = new RequestBatch();
  readonly #flagMeters = new Set<FlagMeter>();
  #hasStarted = false;
  #declaration: Declaration | undefined;
  #isHealthy = false;

  readonly #answers: Questions = {
    check: async (sent) => ({ error: await this.#callbacks!.refusal(snapshotOf(sent)) }),
    apply: (sent) => this.#apply(snapshotOf(sent)),
    drain: async () => {
      await this.#application?.drain();
      // The subscription must not keep a process alive that has nothing else left to do.
      process.channel?.unref();
    },
    status: async (source) => {
      Object.assign(this, source);
      const [registrar, requests] = [this.#application?.registrar(), this.#requests.take()];
      const isHealthy = this.#callbacks === undefined ? this.#hasStarted : this.#isHealthy;
      const [hasStarted, instance] = [this.#hasStarted && isHealthy, registrar?.registration?.instance];
      const wouldServe =
        instance === undefined
          ? registrar?.notServingReason === undefined
          : ownStatusOf(instance) === 'UP' && !registrar!.failsCheck;
      const isReady = hasStarted && wouldServe;
      const declaration = this.#declaration;
      this.#declaration = undefined;
      const flags = [...this.#flagMeters].flatMap((meter) => meter());
      return { hasStarted, isReady, isHealthy, service: instance?.service, declaration, flags, requests };
    },
  };

  readonly #answer = (message: unknown): void => {
    const { body, corral: question, id } = Object(message) as Message;
    if (!Object.hasOwn(this.#answers, question)) return;
    const reply = (result: unknown): void => send({ corral: 'answer', id, body: result });
    this.#answers[question as keyof Questions](body as never).then(reply, () => reply(undefined));
  };

  attach(state: ProcessState, registrar: () => Registrar | undefined, drain: () => Promise<void>): void {
    const application = { registrar, drain };
    let isAnnounced = false;
    // The supervisor must drain a service, also one that never subscribes or that opens a second connection.
    const announce = (): void => {
      if (isAnnounced || registrar()?.instanceId === undefined) return;
      [isAnnounced, this.#application] = [true, application];
      process.off('message', this.#answer).on('message', this.#answer);
      send({ corral: 'connected' });
    };
    const other = this.#application?.registrar();
    if (other?.instanceId === undefined || other.state === 'left') this.#application = application;
    state.onStartComplete(() => (this.#hasStarted = true));
    state.onChange(announce);
    announce();
  }

  /** Resolves with the release on which the supervisor has started this process. @throws ConfigNotReadyError */
  async subscribe(_scope: unknown, { validators = [] }: SubscribeOptions): Promise<Subscription> {
    if (this.#callbacks !== undefined)
      throw new ConfigUsageError('a process that restarts itself can follow CORRAL_CONFIG only once at a time');
    this.#callbacks = new SubscriberCallbacks(validators, HostClock.system);
    process.off('message', this.#answer).on('message', this.#answer).channel?.ref();
    send({ corral: 'subscribed' });
    const error = await new Promise<string | undefined>((resolve) => (this.#onFirst = resolve));
    this.#onFirst = undefined;
    if (error === undefined) return this;
    await this.close();
    throw new ConfigNotReadyError(`invalid configuration: ${error}`);
  }

  onChange(handler: SnapshotHandler): () => void {
    return this.#callbacks!.addHandler(handler);
  }

  countRequest(outcome: RequestOutcome | boolean, count = 1, route = OTHER_REQUESTS, durationMs = 0): void {
    this.#requests.count(
      typeof outcome === 'string' ? outcome : outcome ? 'failed' : 'served',
      count,
      route,
      durationMs,
    );
  }

  declare(declaration: Declaration): void {
    this.#declaration = declaration;
  }

  meterFlags(meter: FlagMeter): void {
    this.#flagMeters.add(meter);
  }

  setHealthy(isHealthy: boolean): void {
    this.#isHealthy = isHealthy;
  }

  setReservations(reservationsOf: (snapshot: ConfigSnapshot) => Reservations): void {
    this.#reservationsOf = reservationsOf;
  }

  async close(): Promise<void> {
    this.#callbacks = undefined;
    this.#hasStarted = false;
    process.channel?.unref();
    send({ corral: 'unsubscribed' });
  }

  async #apply(next: ConfigSnapshot): Promise<Verdict> {
    const [callbacks, previous] = [this.#callbacks!, this.current];
    const refusal = await callbacks.refusal(next);
    if (refusal === undefined) this.current = next;
    const onFirst = this.#onFirst;
    onFirst?.(refusal);
    if (refusal !== undefined || onFirst !== undefined) return { error: refusal };
    const error = await callbacks.tell(next, previous);
    if (error === undefined) return { ...this.#reservationsOf?.(next) };
    await callbacks.tell((this.current = previous), next);
    return { error: `a handler failed: ${error}` };
  }
}

/** Collects the requests of an application until its supervisor asks. Those of one route and one class of duration share an entry. */
export class RequestBatch {
  readonly #routes = new Map<string, (CountedRequests | undefined)[]>();

  count(outcome: RequestOutcome, count: number, wanted: string, durationMs: number): void {
    const fits = this.#routes.size < (isCall(wanted) ? ROUTES_MAX / 2 : ROUTES_MAX) || this.#routes.has(wanted);
    const route = fits ? wanted : isCall(wanted) ? OTHER_CALLS : OTHER_REQUESTS;
    const entries = this.#routes.get(route) ?? this.#routes.set(route, Array.from({ length: CLASS_COUNT })).get(route)!;
    (entries[classOf(outcome, durationMs)] ??= [outcome, 0, route, durationMs])[1] += count;
  }

  /** An entry of `OTHER_REQUESTS` is sent even with a count of 0, which says that an idle application can count. */
  take(): CountedRequests[] {
    const entries = [...this.#routes.values()].flat().filter((each) => each !== undefined);
    const taken = entries.filter(([, count, route]) => count > 0 || route === OTHER_REQUESTS).map((each) => [...each]);
    for (const each of entries) each[1] = 0;
    return taken as CountedRequests[];
  }
}
