import { consumersServiceOf, messageOf } from '@corral/primitives';
import {
  Connection,
  type CorralOptions,
  Discovery,
  mayConsume,
  Registrar,
  registrarParts,
  ServerActivity,
} from '@corral/sdk/internal';
import { keepTrying } from '@corral/timing';
import { Inject, Injectable, type OnApplicationBootstrap, type OnModuleInit } from '@nestjs/common';
import { CorralApi } from '../connection/corral-api.js';
import { OPTIONS_IN_FORCE } from '../corral-options.js';
import { ProcessHealth } from '../lifecycle/process-health.js';
import { START_WAIT_MS_DEFAULT } from '../lifecycle/slow-start.js';
import { log } from '../nest-logging.js';
import { ServiceRegistrar } from '../registration/service-registrar.js';
import { WorkSources } from './work-sources.js';

/** A worker may loop for ever in `onApplicationBootstrap`, so those hooks get less time than `onModuleInit`, where migrations run. */
const BOOTSTRAP_MS_MAX = 20_000;

/** An operator may add a missing grant, so a refused registration is tried again after this time. */
const RETRY_MS = 60_000;

/** A consumer also starts during an outage of Corral, so it waits no longer than this for the list of evacuations. */
const LIST_MS_MAX = 2000;

/** A registration may be refused, so the queues wait no longer than this for it. */
const REGISTRATION_MS_MAX = 10_000;

/** Ties the sources of work to the process: to hooks that do not end, and to the instance that operators and evacuations drain. */
@Injectable()
export class SourceLifeCycle implements OnModuleInit, OnApplicationBootstrap {
  #cancelTimer: (() => void) | undefined;
  /** The registrar of a process that only consumes. */
  #consumer: Registrar | undefined;
  /** Whether the queues wait for the registration, which tells whether this host is evacuated. */
  #awaitsRegistration = false;
  readonly #leaving = new AbortController();

  @Inject(CorralApi) private readonly api!: CorralApi;
  @Inject(Connection) private readonly connection!: Connection;
  @Inject(Discovery) private readonly discovery!: Discovery;
  @Inject(OPTIONS_IN_FORCE) private readonly options!: CorralOptions;

  constructor(
    @Inject(WorkSources) private readonly sources: WorkSources,
    @Inject(ServiceRegistrar) private readonly registrar: ServiceRegistrar,
    @Inject(ServerActivity) private readonly activity: ServerActivity,
    @Inject(ProcessHealth) private readonly health: ProcessHealth,
  ) {
    sources.countIn({ inProgress: activity.attachMessages(false), outcomes: health });
    // A test may have replaced the registrar with a mock.
    if (registrar instanceof ServiceRegistrar) registrar.onChange(() => this.#follow());
  }

  onModuleInit(): void {
    this.#openAfter(this.options.startWaitMsMax ?? START_WAIT_MS_DEFAULT);
  }

  onApplicationBootstrap(): void {
    this.#openAfter(BOOTSTRAP_MS_MAX);
  }

  /**
   * Lets the sources begin after the start hooks. An application registers only after its start, so a queue that waits for that can no
   * longer fail the start. The queues therefore wait only while some host is evacuated.
   */
  async open(): Promise<void> {
    const { registrar, sources } = this;
    const willRegister = registrar instanceof ServiceRegistrar && registrar.state !== 'none';
    const willTakeFromQueue = !sources.isOpen && sources.has('queue') && mayConsume();
    if (willRegister && willTakeFromQueue && (await this.#isAnyHostEvacuated())) this.#awaitRegistration();
    await sources.open();
  }

  /** Removes the registration of a process that only consumes. */
  async leave(): Promise<void> {
    this.#leaving.abort();
    this.#cancelTimer?.();
    await this.#consumer?.leave();
  }

  /** A hook may itself wait for a message, so the sources also begin after a time. */
  #openAfter(waitedMs: number): void {
    this.#cancelTimer?.();
    if (this.sources.isOpen || waitedMs === Infinity) return;
    this.#cancelTimer = this.connection.clock.background.after(waitedMs, () => {
      if (this.sources.isOpen) return;
      if (this.sources.hasConsumers) log('warn', 'taking messages before the hooks have ended', { waitedMs });
      this.sources
        .open()
        .catch((error: unknown) => log('error', 'failed to begin taking work', { error: messageOf(error) }));
    });
  }

  async #isAnyHostEvacuated(): Promise<boolean> {
    try {
      const { evacuations } = await this.api.hosts.evacuations({}, { signal: AbortSignal.timeout(LIST_MS_MAX) });
      return evacuations.length > 0;
    } catch {
      // The registration still drains the instance afterwards.
      return false;
    }
  }

  #awaitRegistration(): void {
    this.#awaitsRegistration = true;
    this.#follow();
    this.connection.clock.background.after(REGISTRATION_MS_MAX, () => {
      this.#awaitsRegistration = false;
      this.#follow();
    });
  }

  #follow(): void {
    if (this.#leaving.signal.aborted) return;
    const { registrar, sources } = this;
    const isOnlyConsumer = registrar.isOnlyConsumer && sources.hasConsumers && mayConsume();
    if (isOnlyConsumer) this.#consumer ??= this.#registerConsumer();
    // A hybrid application may listen on HTTP long after its start.
    if (registrar.registration !== undefined && this.#consumer?.state === 'registered') void this.#consumer.leave();
    const instance = (registrar.registration ?? this.#consumer?.registration)?.instance;
    sources.setDrained(instance === undefined ? this.#awaitsRegistration : instance.status === 'DRAINING');
  }

  #registerConsumer(): Registrar {
    const { activity, connection, discovery, health } = this;
    const { address, name, version, zone } = this.options.registerService!;
    const service = consumersServiceOf(name);
    const consumer = new Registrar(
      // Nobody calls this instance, so its shutdown waits for no caller.
      { name: service, id: this.registrar.instanceId!, address, version, zone, drainGraceMs: 0 },
      registrarParts({ connection, discovery }, health.identity, activity, health.traffic, log),
    );
    consumer.onChange(() => this.#consumer === consumer && this.#follow());
    let hasWarned = false;
    const onFailure = (error: unknown): void => {
      if (!hasWarned)
        log('warn', 'evacuations and the traffic view do not know this consumer', { error: messageOf(error) });
      hasWarned = true;
    };
    const retries = { timers: connection.clock.background, signal: this.#leaving.signal, pauseMs: RETRY_MS, onFailure };
    // A hybrid application may have begun to listen meanwhile.
    void keepTrying(retries, async () => this.registrar.isOnlyConsumer && consumer.register({}));
    return consumer;
  }
}
