import { Listeners } from '@corral/primitives';
import type { CallerIdentity, ServiceInstance, ServiceUpdate, SetAsideInstance } from '@corral/registry';
import type { InstanceSelector } from '@corral/registry/internal';

/** The header by which a stream names its caller, as a query string. */
export const CALLER_HEADER = 'corral-caller';

/** What the reader of a watch has put into effect. */
export interface AppliedState {
  readonly revision?: string | undefined;
  /** The ids of listed instances that the reader sends no calls to, and will not call before it has reported again. */
  readonly released: readonly string[];
  /** This is `false` while the reader has no evidence that its changes take effect. */
  readonly confirms: boolean;
  /** The instances that the reader avoids because its calls have failed there. */
  readonly setAside?: readonly SetAsideInstance[] | undefined;
  /** Says that all recent calls of the reader have failed. The statement lapses at this time of day. */
  readonly failingUntilMs?: number | undefined;
}

/**
 * Lets the reader of one watch confirm drains.
 *
 * @example
 * const progress = new CallerProgress('proxy', { name: 'edge-1' });
 * for await (const update of api.registry.watch({ service: 'pricing' }, { progress })) {
 *   const released = await proxy.apply(update);
 *   progress.set({ revision: update.revision, released, confirms: true });
 * }
 */
export class CallerProgress {
  /**
   * @internal A pool sets this to the selector of the instances that it uses. A pool counts its own calls, so a drain need not wait for
   * late calls from it.
   */
  pool: InstanceSelector | undefined;
  readonly #listeners = new Listeners();
  #state: AppliedState = { released: [], confirms: true };

  constructor(
    readonly kind: 'proxy' | 'stream' | 'template',
    readonly identity: CallerIdentity,
  ) {}

  get state(): AppliedState {
    return this.#state;
  }

  set(state: AppliedState): void {
    if (JSON.stringify(state) === JSON.stringify(this.#state)) return;
    this.#state = state;
    this.#listeners.emit();
  }

  /** The returned function removes the listener. */
  onChange(listener: () => void): () => void {
    return this.#listeners.add(listener);
  }
}

/** Brings the instances that the reader of a watch keeps, by their ids, to the state after an update. */
export function applyUpdate(byId: Map<string, ServiceInstance>, update: ServiceUpdate): void {
  if (update.kind === 'full') byId.clear();
  else for (const id of update.removed) byId.delete(id);
  const written = update.kind === 'full' ? update.instances : [...update.added, ...update.updated];
  for (const instance of written) byId.set(instance.id, instance);
}
