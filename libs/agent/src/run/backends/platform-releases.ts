import type { ConfigTree, ConfigValue } from '@corral/live-config';
import type { PlatformClient, Schemas } from '@corral/platform-client';
import { join } from 'node:path';
import type { ConfigRequest, Release } from '../backend.js';
import { JsonCopy } from '../json-copy.js';
import { withoutEncrypted } from '../output/secrets.js';

const APPLICATION = '/v1/config/namespaces/{namespace}/applications/{application}';
const ERROR_LENGTH_MAX = 1000;

/** The calls that following a configuration takes. */
export interface ReleaseSource {
  /** What this instance is to run, now and after each change. */
  watch(signal: AbortSignal): AsyncIterable<Release>;
  /** What instances outside of a rollout run. */
  stable(signal: AbortSignal): Promise<Release>;
  report(release: Release, error: string | undefined, signal: AbortSignal): Promise<void>;
  readonly copy: Pick<JsonCopy<Release>, 'read' | 'write'> | undefined;
}

export function platformReleases(
  platform: PlatformClient,
  request: ConfigRequest,
  onStale?: (isStale: boolean) => void,
): ReleaseSource {
  const { application, instanceId: instance, localCopy, namespace, once } = request;
  const path = { namespace, application };
  const profiles = request.profiles.length === 0 ? undefined : request.profiles;
  const pairs = Object.entries(request.labels).map(([key, value]) => `${key}:${value}`);
  const subscriber = { instance, labels: pairs.length === 0 ? undefined : pairs, acknowledge: true };
  const copyName = `${[namespace, application, ...request.profiles].join('+')}.json`;
  // Every viewer can read a rejection. If another release is in force by now, the values that differ are masked too.
  const concealed = async (error: string, release: Release, signal: AbortSignal): Promise<string> => {
    const query = { profiles, instance, labels: subscriber.labels, secrets: 'masked' as const };
    const visible = await platform.request('get', `${APPLICATION}/effective`, { path, query, signal });
    return withoutEncrypted(error, release, releaseOf(visible));
  };
  return {
    async *watch(signal) {
      const query = { profiles, ...(!once && subscriber) };
      for await (const { data } of platform.events(`${APPLICATION}/watch`, { path, query, signal, onStale })) {
        yield releaseOf(data);
      }
    },
    stable: async (signal) =>
      releaseOf(await platform.request('get', `${APPLICATION}/effective`, { path, query: { profiles }, signal })),
    report: async (release, error, signal) => {
      if (once) return;
      const text = error && (await concealed(error, release, signal));
      const body = { revision: release.revision, profiles, error: text?.slice(0, ERROR_LENGTH_MAX) };
      const input = { path: { ...path, instance }, body, signal, idempotent: true };
      await platform.request('post', `${APPLICATION}/subscribers/{instance}/acknowledgement`, input);
    },
    copy: localCopy === undefined ? undefined : new JsonCopy(join(localCopy, copyName), isRelease),
  };
}

const releaseOf = ({ documents, revision, values }: Schemas['EffectiveConfiguration']): Release => ({
  revision,
  values: values as ConfigTree,
  documents: Object.fromEntries(documents.map(({ name, value }) => [name, value as ConfigValue])),
});

const isRelease = ({ documents, revision, values }: Partial<Release>): boolean =>
  typeof revision === 'string' && typeof values === 'object' && typeof documents === 'object';
