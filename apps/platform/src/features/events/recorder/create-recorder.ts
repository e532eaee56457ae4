import type { Client } from '@corral/client';
import type { Logger } from '@corral/primitives';
import { EVENT_PATHS, JOBS_PATH } from '@corral/recipes/internal';
import type { Registry } from '@corral/registry';
import { rejectionSource, releaseSource } from '../sources/config-sources.js';
import { Departures } from '../sources/departures.js';
import { GROUP_ROOTS, GROUP_SOURCES, transitionSource } from '../sources/group-sources.js';
import { jobSource } from '../sources/job-source.js';
import { inboxSource, journalSource } from '../sources/journal-sources.js';
import { RegistrySources } from '../sources/registry-sources.js';
import { platformSource } from '../sources/server-sources.js';
import type { TimelineSignals } from '../timeline-signals.js';
import { EventRecorder, type EventRecorderDependencies } from './event-recorder.js';
import { FactReader } from './fact-reader.js';
import { InstanceObservation } from './instance-observation.js';
import { SourcePaths } from './source-paths.js';
import { type TreeObserverDependencies, TreeObserver } from './tree-observer.js';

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
  registry.onInstanceRead = (instance, { stat }, path = layout.instance(instance.service, instance.id)) =>
    reader.offer(new InstanceObservation(path, instances, instance, stat));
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
