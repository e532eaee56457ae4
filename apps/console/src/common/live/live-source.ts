import { setStreamBroken, UNSEEN_MS_MAX } from '../api/freshness.js';
import { asProblem, type Problem } from '../api/problem.js';
import { type LiveEvent, readEvents } from './read-events.js';

/** Makes the next state of the last one and an event. */
export type Fold<T> = (state: T | undefined, event: LiveEvent) => T;

/** What a watch has told so far. */
export interface Live<T> {
  readonly data: T | undefined;
  /** `lost`: the stream is broken; `data` is the last known state, and the console connects again. */
  readonly status: 'connecting' | 'live' | 'lost';
  readonly problem: Problem | undefined;
}

export const UNKNOWN: Live<never> = { data: undefined, status: 'connecting', problem: undefined };

const RETRY_MS_MIN = 500;
const RETRY_MS_MAX = 2000;
/** Events that come close together are shown together: a deployment of thousands of instances must not freeze the page. */
const TOGETHER_MS = 50;
/** A browser has six connections for all its tabs, so a tab that is not seen gives its own back. */
const HIDDEN_MS_MAX = 30_000;
/** How often a window that does not stream reads the state. */
const POLL_MS = 3_000;

/** One watch of the platform for all components that show it. It connects again by itself, and goes on behind the last event. */
export class LiveSource<T> {
  readonly #path: string;
  readonly #fold: Fold<T>;
  readonly #listeners = new Set<() => void>();
  #live: Live<T> = UNKNOWN;
  #next = this.#live;
  #isTelling = false;
  #hide: ReturnType<typeof setTimeout> | undefined;
  #forget: ReturnType<typeof setTimeout> | undefined;
  #run: AbortController | undefined;
  #lastEventId: string | undefined;
  #stopFollowing = (): void => undefined;

  constructor(path: string, fold: Fold<T>) {
    this.#path = path;
    this.#fold = fold;
  }

  readonly current = (): Live<T> => this.#live;

  /** The stream is open as long as there are listeners and the page is seen. */
  readonly subscribe = (listener: () => void): (() => void) => {
    if (this.#listeners.size === 0) {
      clearTimeout(this.#forget);
      document.addEventListener('visibilitychange', this.#onVisibility);
      this.#stopFollowing = onStreamingChange(this.#restart);
      this.#start();
    }
    this.#listeners.add(listener);
    return () => {
      this.#listeners.delete(listener);
      if (this.#listeners.size > 0) return;
      document.removeEventListener('visibilitychange', this.#onVisibility);
      this.#stopFollowing();
      this.#stop();
      this.#forget = setTimeout(() => {
        this.#live = this.#next = UNKNOWN;
        this.#lastEventId = undefined;
      }, UNSEEN_MS_MAX);
    };
  };

  readonly #onVisibility = (): void => {
    clearTimeout(this.#hide);
    if (document.visibilityState === 'hidden') this.#hide = setTimeout(() => this.#stop(), HIDDEN_MS_MAX);
    else if (this.#run === undefined) this.#start();
  };

  readonly #restart = (): void => {
    if (this.#run === undefined) return;
    this.#run.abort();
    this.#start();
  };

  #start(): void {
    this.#run = new AbortController();
    void this.#watch(this.#run.signal);
  }

  #stop(): void {
    clearTimeout(this.#hide);
    this.#run?.abort();
    this.#run = undefined;
    setStreamBroken(this, false);
  }

  async #watch(signal: AbortSignal): Promise<void> {
    let retryMs = RETRY_MS_MIN;
    while (!signal.aborted) {
      const poll = isStreamingWindow() ? undefined : new AbortController();
      const problem = await this.#read(signal, () => (retryMs = RETRY_MS_MIN), poll);
      if (signal.aborted) return;
      if (poll?.signal.aborted === true) {
        await new Promise((resolve) => setTimeout(resolve, POLL_MS));
        continue;
      }
      this.#put({ status: 'lost', problem });
      const isFinal = problem !== undefined && !problem.isTemporary;
      // A stream that ends in order, as when its platform shuts down, is opened again at once.
      setStreamBroken(this, problem !== undefined && this.#next.data !== undefined && problem.status !== 404);
      if (isFinal) return;
      await new Promise((resolve) => setTimeout(resolve, retryMs));
      retryMs = Math.min(retryMs * 2, RETRY_MS_MAX);
    }
  }

  /** With `poll`, reads only the first event, which has the whole state, and aborts it then. */
  async #read(
    signal: AbortSignal,
    onOpen: () => void,
    poll: AbortController | undefined,
  ): Promise<Problem | undefined> {
    try {
      await readEvents(this.#path, {
        signal: poll === undefined ? signal : AbortSignal.any([signal, poll.signal]),
        lastEventId: poll === undefined ? this.#lastEventId : undefined,
        onOpen: () => {
          onOpen();
          setStreamBroken(this, false);
          // Without an event behind the last one, the state is the present one.
          if (this.#next.data !== undefined) this.#put({ status: 'live', problem: undefined });
        },
        onStale: (isStale) => setStreamBroken(this, isStale),
        onEvent: (event, id) => {
          if (signal.aborted) return;
          this.#lastEventId = id;
          this.#put({ data: this.#fold(this.#next.data, event), status: 'live', problem: undefined });
          poll?.abort();
        },
      });
      return undefined;
    } catch (error) {
      return asProblem(error);
    }
  }

  #put(change: Partial<Live<T>>): void {
    this.#next = { ...this.#next, ...change };
    if (this.#isTelling) return;
    this.#isTelling = true;
    setTimeout(() => {
      this.#isTelling = false;
      this.#live = this.#next;
      for (const listener of this.#listeners) listener();
    }, TOGETHER_MS);
  }
}

/**
 * A browser opens six HTTP/1.1 connections to one server for all its windows, and a stream occupies one. So only the window that was
 * opened or used last keeps streams open; the others poll.
 */
const channel = new BroadcastChannel('corral.streams');
const listeners = new Set<() => void>();
let isStreaming = false;

function change(next: boolean): void {
  if (next === isStreaming) return;
  isStreaming = next;
  if (next) channel.postMessage('taken');
  for (const listener of listeners) listener();
}

channel.onmessage = () => change(false);
for (const event of ['focus', 'pointerdown', 'keydown']) window.addEventListener(event, () => change(true));
change(true);

const isStreamingWindow = (): boolean => isStreaming;

/** Returns a function that removes the listener. */
function onStreamingChange(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}
