import type { CallOptions } from '@corral/client';
import { isWaiting, LATE_MS_MAX, type ScheduledChange } from '../../records/scheduled-change.js';
import type { ReleaseRequest } from '../../records/types.js';
import { ConflictError, ForbiddenError } from '../../values/errors.js';
import { isWithin } from '../../values/keys/key-names.js';
import { checkName, checkScope, describeScope, type Scope } from '../../values/names.js';
import { identitiesOf } from '../policy/identity.js';
import type { StoreParts } from '../store-parts.js';
import { withoutSetting } from './flag-settings.js';
import { nameOf } from './timed-keys.js';
import { describeTimed, ended, isTimed, type TimedProposal } from './timed-proposals.js';
import type { TimedPublisher } from './timed-publisher.js';

type Call = Pick<CallOptions, 'signal'>;

/** A cancellation is repeated this often, because the scheduler updates a waiting change after each release of its scope. */
const ATTEMPTS_MAX = 5;

/**
 * The changes that have a time. A platform releases them when they are due.
 *
 * ```ts
 * const edits = [{ name: 'sale', text: 'true' }];
 * await store.schedule.add({ scope: 'shop/web', changes: [], edits }, Date.now() + 3_600_000);
 * ```
 */
export class Schedule {
  readonly #in: StoreParts;
  readonly #publisher: TimedPublisher;

  /** @internal */
  constructor(parts: StoreParts, publisher: TimedPublisher) {
    this.#in = parts;
    this.#publisher = publisher;
  }

  /**
   * Validates a change now, and stores it for `atMs`. If the namespace requires approval, its status is `pending`.
   * @throws as `ConfigStore.publish`
   */
  async add(request: ReleaseRequest, atMs: number, { signal }: Call = {}): Promise<ScheduledChange> {
    return describeTimed(await this.#publisher.storeForLater(request, atMs, signal));
  }

  /** Lists the changes of a scope. Those that wait come first, in the order of their times, and then those that have ended, newest first. */
  async list(scope: Scope | string, { signal }: Call = {}): Promise<ScheduledChange[]> {
    const checked = checkScope(scope);
    const all = (await this.#in.proposals.list(checked.namespace, signal)).filter(isTimed).map(describeTimed);
    const own = all.filter((each) => each.scope.application === checked.application);
    return [
      ...own.filter(isWaiting).sort((a, b) => (a.atMs ?? 0) - (b.atMs ?? 0)),
      ...own.filter((each) => !isWaiting(each)).sort((a, b) => b.outcome!.atMs - a.outcome!.atMs),
    ];
  }

  /** Lists the changes of all scopes that have failed and are not dismissed, and those that no platform has handled in time. */
  async problems({ signal }: Call = {}): Promise<ScheduledChange[]> {
    const { clock, timed } = this.#in;
    const overdueBeforeMs = clock.wallClockMs() - LATE_MS_MAX;
    const entries = (await timed.entries(signal)).filter(
      ({ atMs, status }) => status === 'failed' || (status === 'scheduled' && atMs < overdueBeforeMs),
    );
    const found = await Promise.all(entries.map((entry) => timed.behind(entry, signal)));
    return found.filter((each) => each !== undefined).map(describeTimed);
  }

  /**
   * Cancels a change, or dismisses its failure. Cancelling a revert keeps the temporary values.
   * @throws NotFoundError | ForbiddenError; ConflictError if it has ended
   */
  async cancel(
    scope: Scope | string,
    id: string,
    call: Call & { readonly by?: string } = {},
  ): Promise<ScheduledChange> {
    const { client, clock, timed } = this.#in;
    const identities = await identitiesOf(client, call);
    for (let attempt = 1; ; attempt += 1) {
      const before = await timed.get(checkScope(scope), checkName('id', id), call.signal);
      await checkMayCancel(before, identities, this.#in, call.signal);
      const outcome = { atMs: clock.wallClockMs(), by: call.by ?? this.#in.author };
      const after = isWaiting(before.timing) ? ended(before, 'cancelled', outcome) : dismissed(before);
      if (await timed.update(before, after, call.signal)) return describeTimed(after);
      if (attempt === ATTEMPTS_MAX) throw new ConflictError(before.timing.checkedRelease);
    }
  }
}

/** @throws ForbiddenError | ConflictError */
export async function checkMayCancel(
  { approval: { id, scope }, identities: authors, timing }: TimedProposal,
  identities: readonly string[],
  { policies, rights }: StoreParts,
  signal: AbortSignal | undefined,
): Promise<void> {
  if (timing.status === 'released' || timing.status === 'replaced') {
    const release = timing.outcome?.release;
    const remedy =
      release === undefined ? '' : `; to undo it, run: corral config revert ${describeScope(scope)} ${release}`;
    const message = `the change ${id} has been ${timing.status} already${remedy}`;
    throw Object.assign(new ConflictError(timing.checkedRelease), { message });
  }
  const sections = rights?.sectionsIn(scope);
  const outside = timing.keys.find(({ name }) =>
    sections?.every((section) => !isWithin(withoutSetting(name), section)),
  );
  if (outside !== undefined)
    throw new ForbiddenError(
      `the token "${rights!.name}" may not cancel a change of ${nameOf(outside)}, which is outside ${sections!.join(' and ')}`,
    );
  // Otherwise an author could have a temporary change approved, and then make it permanent.
  const isOwnRevert = timing.reverts !== undefined && identities.some((each) => authors.includes(each));
  if (isOwnRevert && isWaiting(timing) && (await policies.read(scope.namespace, signal)).requireApproval)
    throw new ForbiddenError(
      `namespace ${scope.namespace} requires approval, so another identity must cancel the revert`,
    );
}

export const dismissed = (proposal: TimedProposal): TimedProposal => ({
  ...proposal,
  timing: { ...proposal.timing, isDismissed: true },
});
