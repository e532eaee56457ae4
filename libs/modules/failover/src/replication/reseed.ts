import { describeError } from '@corral/primitives';
import type { Upstream } from '../database/lifecycle.js';
import { activeIn, type Reseed, type StandbyRequest } from '../decision/group-state.js';
import type { ReplicaContext } from './replica-context.js';

/** Replaces a standby's data at an operator's request, and reports the progress. It is tried once, so that no request destroys data long after it was made. */
export async function reseed(
  context: ReplicaContext,
  source: Omit<Upstream, 'isKnown'>,
  token: number,
  signal: AbortSignal,
): Promise<void> {
  const { lifecycle, view, znode } = context;
  let percent = 0;
  const report = (state: Reseed['state'], error?: string): void =>
    znode.update({ reseed: { token, state, percent, error } });
  try {
    // The view may be old. Once the active is gone, this data may be needed for the failover.
    await view.refresh({ signal });
    if (view.state.reseed?.token !== token) return;
    if (activeIn(view.state)?.id !== source.id) throw new Error(`${source.id} is no longer active`);
    context.log('warn', 'replacing the data with a new copy', { active: source.id });
    context.report({ role: 'joining' });
    znode.update({ databaseProblem: undefined });
    report('copying');
    await lifecycle.demote({ isGraceful: false }, signal);
    const onProgress = (done: number): void => {
      percent = done;
      report('copying');
    };
    await lifecycle.reseed?.({ ...source, isKnown: true }, onProgress, signal);
    percent = 100;
    report('copied');
  } catch (error) {
    report('failed', signal.aborted ? 'the group has changed during the copy' : describeError(error));
    throw error;
  }
}

/** Restarts a standby's database at an operator's request, and reports the outcome. After a failure, the standby goes on trying to follow the active. */
export async function restart(context: ReplicaContext, token: number, signal: AbortSignal): Promise<void> {
  const { lifecycle, view, znode } = context;
  try {
    // The view may be old. Once the active is gone, a restart would delay the failover.
    await view.refresh({ signal });
    if (view.state.restart?.token !== token) return;
    if (activeIn(view.state) === undefined) throw new Error('no candidate is active');
    context.log('info', 'restarting the database', {});
    context.report({ role: 'joining' });
    await lifecycle.restart?.(signal);
    znode.update({ restart: { token } });
  } catch (cause) {
    const error = signal.aborted ? 'the group has changed during the restart' : describeError(cause);
    znode.update({ restart: { token, error } });
    signal.throwIfAborted();
    context.log('error', 'failed to restart the database', { error });
  }
}

/** Hands each request of one kind to its standby once, however long the request's znode exists. */
export class RequestInbox {
  /** The token of the last request to this standby, or 0. */
  seen = 0;
  #due: number | undefined;

  note(request: StandbyRequest | undefined, ownId: string): void {
    if (request?.id === ownId && request.token !== this.seen) this.seen = this.#due = request.token;
  }

  /** Returns the token of a request that the standby has yet to begin. */
  take(): number | undefined {
    const due = this.#due;
    this.#due = undefined;
    return due;
  }
}
