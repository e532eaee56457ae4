import { EVENT_PATHS, prepareEvents } from '@corral/api/internal';
import { type Client, ConnectionLossError, isConnected } from '@corral/client';
import { PlatformJob, type Term } from '@corral/presence';
import { describeError, isLanesService, type Logger } from '@corral/primitives';
import { JOBS_PATH } from '@corral/recipes/internal';
import type { Registry } from '@corral/registry';
import { pauseUnlessAborted } from '@corral/timing';
import type { BackgroundTask } from '../../background/background-tasks.js';
import { rejectionSource, releaseSource } from '../sources/config-sources.js';
import { Departures } from '../sources/departures.js';
import { GROUP_ROOTS, GROUP_SOURCES, jobSource, transitionSource } from '../sources/group-sources.js';
import { inboxSource, journalSource } from '../sources/journal-sources.js';
import { RegistrySources } from '../sources/registry-sources.js';
import { platformSource } from '../sources/server-sources.js';
import type { TimelineSignals } from '../timeline-signals.js';
import { FactReader } from './fact-reader.js';
import { InstanceObservation } from './instance-observation.js';
import { LogWriter, type Retention } from './log-writer.js';
import { RecorderTerm, type RecorderTermDependencies } from './recorder-term.js';
import { SourcePaths } from './source-paths.js';
import { TreeObserver, type TreeObserverDependencies } from './tree-observer.js';

export interface RecorderOptions extends Pick<EventRecorderDependencies, 'askMembers' | 'retention'> {
  readonly configRoot: string;
  readonly platform: TreeObserverDependencies['platform'];
  readonly logger: Logger;
  readonly beforeScan?: TreeObserverDependencies['beforeScan'];
  readonly signals?: TimelineSignals | undefined;
}

/** Creates a recorder for all sources. It does not watch leases, so heartbeats cost it nothing. */
export function createRecorder(client: Client, registry: Registry, options: RecorderOptions): EventRecorder {
  const { askMembers, beforeScan, configRoot, logger, platform, retention, signals } = options;
  const { layout } = registry;
  const departures = new Departures(layout);
  const { all, instances } = new RegistrySources(registry, departures);
  const releases = releaseSource(client, configRoot);
  const sources = [
    ...[...all, releases, rejectionSource(configRoot), ...GROUP_SOURCES],
    ...[journalSource, inboxSource, platformSource, jobSource(layout)],
  ];
  const reader = new FactReader(client, sources, departures, logger);
  registry.onInstanceRead = (instance, { stat }, path = layout.instance(instance.service, instance.id)) => {
    if (!isLanesService(instance.service)) reader.offer(new InstanceObservation(path, instances, instance, stat));
  };
  const roots = [
    ...[layout.root, `${layout.stateRoot}/records`, layout.availabilities],
    ...[configRoot, ...GROUP_ROOTS, JOBS_PATH, EVENT_PATHS.journal],
  ];
  const histories = new SourcePaths([releases, transitionSource]);
  const approvals = `${configRoot}/_approvals/`;
  const onChange = (path?: string): void => {
    if (path === undefined || path === EVENT_PATHS.log) signals?.emit('log');
    if (path === undefined || path.startsWith(approvals) || histories.resolve(path) !== undefined)
      signals?.emit('history');
  };
  const observer = new TreeObserver({ client, reader, departures, roots, platform, logger, onChange, beforeScan });
  signals?.attach(observer);
  return new EventRecorder({ client, observer, reader, askMembers, retention, logger });
}

const STEP_MS = 1000;

interface EventRecorderDependencies extends RecorderTermDependencies {
  readonly retention: Retention;
  readonly logger: Logger;
}

/**
 * Writes the timeline. All platforms observe the znodes of the modules, and the elected platform records their changes in the order of
 * their zxids. This way, third-party clients, earlier releases and expired sessions produce events too, and no service needs write access
 * to the log.
 */
class EventRecorder implements BackgroundTask {
  failureCount = 0;
  readonly #dependencies: EventRecorderDependencies;
  /** Aborting this controller makes the current term take one last step and end. */
  readonly #stopping = new AbortController();
  readonly #stopped = new AbortController();
  readonly #job: PlatformJob;
  /** The zxid at which the log ended when this platform last yielded the recording to another. */
  #yieldedAtZxid = 0;
  #term: Promise<void> | undefined;

  constructor(dependencies: EventRecorderDependencies) {
    const { client, logger } = (this.#dependencies = dependencies);
    this.#job = new PlatformJob(client, {
      path: EVENT_PATHS.recorder,
      prepare: (signal) => prepareEvents(client, { signal }),
      run: (term) => (this.#term = this.#lead(term)),
      onFailed: (error) => {
        this.failureCount += 1;
        const level = error instanceof ConnectionLossError ? 'debug' : 'warn';
        logger(level, 'failed to record events, will retry', { cause: describeError(error) });
      },
    });
  }

  async start(): Promise<void> {
    this.#job.start();
    try {
      await this.#dependencies.observer.run(this.#stopped.signal);
    } finally {
      this.#end();
    }
  }

  async stop(): Promise<void> {
    const { client, observer } = this.#dependencies;
    try {
      if (!isConnected(client.state) || !observer.isCurrent) return;
      await observer.announceStop();
      this.#stopping.abort();
      await this.#term;
    } finally {
      this.#end();
    }
  }

  /**
   * Stops observing and leaves the election. It does not wait for that, because without a connection the candidacy ends with the session
   * anyway.
   */
  #end(): void {
    this.#stopped.abort();
    void this.#job.stop();
  }

  async #lead({ fence, signal }: Term): Promise<void> {
    const { client, retention } = this.#dependencies;
    try {
      const log = new LogWriter(client, retention, { fence, signal });
      await log.open();
      const term = new RecorderTerm(this.#dependencies, log);
      for (;;) {
        signal.throwIfAborted();
        const isLast = this.#stopping.signal.aborted;
        if (!isLast && (await this.#shouldYield(log.head.throughZxid))) return;
        await term.step(isLast);
        if (isLast) return;
        await pauseUnlessAborted(client.lifetime.host.clock.background, STEP_MS, signal, this.#stopping.signal);
      }
    } finally {
      this.#term = undefined;
    }
  }

  /**
   * Decides whether to yield the recording to a platform that has observed without interruption, and can therefore avoid a gap in the log.
   * This platform yields only once at each position of the log.
   */
  async #shouldYield(throughZxid: number): Promise<boolean> {
    const { client, observer } = this.#dependencies;
    if (!observer.isCurrent || observer.sinceZxid <= throughZxid || this.#yieldedAtZxid === throughZxid) return false;
    this.#yieldedAtZxid = throughZxid;
    const { observers } = EVENT_PATHS;
    const stats = await Promise.all(
      (await client.children(observers)).map((id) => client.exists(`${observers}/${id}`)),
    );
    return stats.some((stat) => stat !== undefined && stat.mzxid <= throughZxid);
  }
}
