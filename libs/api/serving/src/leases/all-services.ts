import type { CallOptions } from '@corral/client';
import { isLanesService, type Logger } from '@corral/primitives';
import {
  InvalidInstanceError,
  type Registry,
  type ServiceChange,
  type ServicesUpdate,
  type ServiceView,
} from '@corral/registry';
import { isServiceName } from '@corral/registry/internal';

/** Views of all services, as services come and go, for what platforms do for all of them. */
export class AllServices {
  readonly #registry: Registry;
  readonly #logger: Logger;
  readonly #onChange: (view: ServiceView, change?: ServiceChange) => void;
  readonly #views = new Map<string, ServiceView>();
  readonly #end = new AbortController();
  /** Resolves when the services that existed at the start have been read. */
  readonly loaded: Promise<void>;

  /**
   * `onChange` is called with each view that is ready, and again with each of its changes. Only work that keeps instances alive and checked
   * may ask for lanes. @throws RegistryClosedError
   */
  constructor(
    registry: Registry,
    logger: Logger,
    onChange: (view: ServiceView, change?: ServiceChange) => void,
    { withLanes = false } = {},
  ) {
    this.#registry = registry;
    this.#logger = logger;
    this.#onChange = onChange;
    const load = (kind: 'lanes' | 'ordinary'): Promise<void> => {
      const updates = registry.watchNames(kind, { signal: this.#end.signal });
      return new Promise((onLoaded) => {
        this.#follow(updates, kind === 'lanes', onLoaded).catch((error: unknown) => {
          this.#logger('error', 'failed to watch services', { cause: String(error) });
        });
      });
    };
    this.loaded = withLanes ? Promise.all([load('ordinary'), load('lanes')]).then(() => undefined) : load('ordinary');
  }

  /** Those that are ready. */
  get views(): readonly ServiceView[] {
    return [...this.#views.values()].filter(({ isReady }) => isReady);
  }

  get size(): number {
    return this.#views.size;
  }

  get(service: string): ServiceView | undefined {
    return this.#views.get(service);
  }

  /** Resolves when these services have been read, without waiting for the watch of their names. */
  async include(services: readonly string[], call: CallOptions): Promise<void> {
    this.#end.signal.throwIfAborted();
    const unread = services.filter((service) => this.#views.get(service)?.isReady !== true && isServiceName(service));
    for (const service of unread) if (!this.#views.has(service)) this.#open(service);
    // A service may be gone meanwhile, or unreadable.
    await Promise.allSettled(unread.map((service) => this.#views.get(service)!.ready(call)));
    call.signal?.throwIfAborted();
  }

  close(): void {
    this.#end.abort();
    for (const view of this.#views.values()) view.close();
    this.#views.clear();
  }

  async #follow(updates: AsyncIterable<ServicesUpdate>, isOfLanes: boolean, onLoaded: () => void): Promise<void> {
    let isFirst = true;
    for await (const { services } of updates) {
      const wanted = new Set(services);
      for (const service of services) if (!this.#views.has(service)) this.#open(service);
      for (const [service, view] of this.#views) {
        if (isLanesService(service) !== isOfLanes) continue;
        // The container of a service is deleted after its last instance; those that self-preservation keeps are still needed.
        if (wanted.has(service) || view.instances.length > 0) continue;
        this.#views.delete(service);
        view.close();
      }
      if (isFirst) void Promise.allSettled([...this.#views.values()].map((view) => view.ready())).then(onLoaded);
      isFirst = false;
    }
  }

  /** Other programs may have created znodes with invalid names. */
  #open(service: string): void {
    let view: ServiceView;
    try {
      view = this.#registry.observe(service);
    } catch (error) {
      if (!(error instanceof InvalidInstanceError)) throw error;
      this.#logger('warn', 'invalid service name, ignored', { name: service, cause: error.message });
      return;
    }
    this.#views.set(service, view);
    view.onChange((change) => {
      this.#onChange(view, change);
    });
    // Without a signal: removing one of thousands of listeners from it takes linear time.
    view.ready().then(
      () => {
        if (!this.#end.signal.aborted) this.#onChange(view);
      },
      () => undefined,
    );
  }
}
