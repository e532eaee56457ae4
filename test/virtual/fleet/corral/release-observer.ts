import type { Scope } from '@corral/live-config';
import {
  type CurrentRelease,
  decodeCurrentRelease,
  decodeRecordZnode,
  releasePath,
  type RolloutOutcome,
  scopePaths,
} from '@corral/live-config/internal';
import { type Content, DEFAULTS, describeRelease, type Release } from '../world/release.js';
import type { World } from '../world/world.js';
import { NAMESPACE } from './servers.js';

export const scopeOf = (scope: string): Scope =>
  scope === DEFAULTS ? { namespace: NAMESPACE } : { namespace: NAMESPACE, application: scope };

/** What an operator wants a release to be. */
export type Intent = { readonly content: Content } | { readonly rollbackOf: number; readonly isEmergency: boolean };

/**
 * The comment of a release. It tells the observer what the operator has asked for and when, even if the answer is lost, so that the
 * truth does not rest on what the product says about the release.
 */
export function commentOf(world: World, intent: Intent): string {
  const what =
    'content' in intent ? intent.content.id : `${intent.isEmergency ? 'emergency' : 'rollback'}${intent.rollbackOf}`;
  return `${what}@${world.nowMs}`;
}

/**
 * Copies each committed state of a scope into the truth: which releases exist, and which stage a rollout is in. It reads the leader's
 * memory, so no fault hides a state from it. It never reads whom a stage selects, because the judges must find that out themselves.
 */
export class ReleaseObserver {
  readonly #world: World;
  readonly #scope: string;
  readonly #paths: ReturnType<typeof scopePaths>;
  #data: Buffer = Buffer.alloc(0);

  constructor(world: World, scope: string) {
    this.#world = world;
    this.#scope = scope;
    this.#paths = scopePaths('/corral/config', scopeOf(scope));
  }

  observe(): void {
    const data = this.#world.cluster.ensemble.peek(this.#paths.current);
    if (data === undefined || data.length === 0 || this.#data.equals(data)) return;
    this.#data = Buffer.from(data);
    const current = decodeCurrentRelease(this.#data, this.#paths.current);
    if (current.lastRollout !== undefined) this.#end(current.lastRollout);
    for (const ref of [current.stable, current.rollout?.candidate]) if (ref !== undefined) this.#add(ref);
    this.#enter(current);
  }

  #add(ref: NonNullable<CurrentRelease['stable']>): void {
    const world = this.#world;
    const { cluster, contents, truth } = world;
    const scope = this.#scope;
    if (truth.release(scope, ref.release) !== undefined) return;
    const path = releasePath(this.#paths, ref.release);
    const record = decodeRecordZnode(Buffer.from(cluster.ensemble.peek(path)!), ref.release, ref, path);
    // Corral's own rollback has no operator, and skips the strategy as an emergency does.
    const comment =
      record.author === 'corral'
        ? commentOf(world, { rollbackOf: record.rollbackOf!, isEmergency: true })
        : record.comment;
    const [, kind, number, requestedAtMs] = /([a-z]+)(\d+)@([\d.]+)$/.exec(comment)!;
    const rollbackOf = kind === 'emergency' || kind === 'rollback' ? Number(number) : undefined;
    const repeated = rollbackOf === undefined ? undefined : truth.release(scope, rollbackOf)!;
    const content = repeated?.content ?? contents.get(`${kind}${number}`)!;
    const release: Release = {
      scope,
      number: ref.release,
      content,
      plainContent: repeated?.plainContent ?? (content.isForProfile ? truth.stableOf(scope).plainContent : content),
      createdAtMs: world.nowMs,
      requestedAtMs: Number(requestedAtMs),
      isStaged: record.isGradual === true,
      isEmergency: kind === 'emergency' || (rollbackOf === undefined && content.isForced === true),
      rollbackOf,
      stages: [],
      outcome: undefined,
      withdrawnAtMs: Infinity,
    };
    truth.releases.push(release);
    world.events.emit('released', release);
    if (release.isStaged) return;
    world.log(`${describeRelease(release)} is stable without a rollout`);
    this.#undoBy(release);
  }

  #end({ outcome: kind, reason, release: number }: RolloutOutcome): void {
    const world = this.#world;
    const release = world.truth.release(this.#scope, number)!;
    if (release.outcome !== undefined) return;
    release.outcome = { kind, reason };
    release.stages.at(-1)!.toMs = world.nowMs;
    world.log(`${describeRelease(release)} is ${kind}: ${reason}`);
    world.count(`${release.content.flaw === undefined ? 'good' : 'bad'} rollouts ${kind}`);
    if (kind !== 'completed') return void (release.withdrawnAtMs = world.nowMs);
    world.events.emit('stage passed', release, release.stages.length - 1);
    this.#undoBy(release);
  }

  /** A rollback that takes effect withdraws all that came after the release that it repeats. */
  #undoBy({ number, rollbackOf = Infinity, scope }: Release): void {
    for (const each of this.#world.truth.releases) {
      if (each.scope !== scope || each.number <= rollbackOf || each.number >= number) continue;
      each.withdrawnAtMs = Math.min(each.withdrawnAtMs, this.#world.nowMs);
    }
  }

  #enter(current: CurrentRelease): void {
    const world = this.#world;
    const { nowMs, truth } = world;
    const states = truth.states.get(this.#scope)!;
    if (states.length > 0) states.at(-1)!.toMs = nowMs;
    const state = current.rollout?.state;
    const rollout = state && { release: state.release, stage: state.stage };
    states.push({ ...world.fromNow(), stable: current.stable!.release, rollout });
    if (rollout === undefined) return;
    const release = truth.release(this.#scope, rollout.release)!;
    if (rollout.stage < release.stages.length) return;
    world.log(`${describeRelease(release)} begins stage ${rollout.stage + 1}`);
    if (rollout.stage > 0) {
      release.stages.at(-1)!.toMs = nowMs;
      world.events.emit('stage passed', release, rollout.stage - 1);
    }
    release.stages.push(world.fromNow());
  }
}
