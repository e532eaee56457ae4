import type { Client } from '@corral/client';
import { type ConfigSnapshot, ConfigSubscription, FileCopy, KeyRing } from '@corral/live-config';
import type { Logger } from '@corral/primitives';
import { join } from 'node:path';
import { type ConfigFollower, type ConfigRequest, LOCAL_COPY_AFTER_MS } from '../backend.js';
import type { Release, ReleaseTarget } from '../backend.js';
import { messageOf } from '../errors.js';
import { withoutEncrypted } from '../output/secrets.js';

interface EnsembleAccess {
  readonly client: Client;
  readonly keyFile: string | undefined;
  readonly logger: Logger;
  readonly onStale: (isStale: boolean) => void;
}

export async function followOnEnsemble(
  { client, keyFile, logger, onStale }: EnsembleAccess,
  { application, instanceId, labels, localCopy, namespace, once, profiles }: ConfigRequest,
  target: ReleaseTarget,
): Promise<ConfigFollower> {
  const keys = keyFile === undefined ? KeyRing.fromEnvironment(process.env) : await KeyRing.fromFile(keyFile);
  const copyName = `${[namespace, application, ...profiles].join('+')}.copy`;
  const store = localCopy === undefined ? undefined : new FileCopy(join(localCopy, copyName));
  const subscription = new ConfigSubscription(
    client,
    { namespace, application },
    {
      profiles,
      instanceId,
      labels,
      keys,
      logger,
      acknowledge: !once,
      // Releases that arrive during a reload are gathered anyway.
      debounceMs: 0,
      validators: [(snapshot) => target.validate(releaseOf(snapshot)).catch((error) => rethrow(error, snapshot))],
      apply: (snapshot, superseded) => {
        if (snapshot.source === 'local-copy') logger('warn', 'using the local copy of the configuration');
        if (snapshot.source === 'read-only-member') onStale(true);
        return target.apply(releaseOf(snapshot), superseded).catch((error: unknown) => {
          if (error === superseded.reason) throw error;
          rethrow(error, snapshot);
        });
      },
      ...(store && { localCopy: { store, afterMs: LOCAL_COPY_AFTER_MS } }),
    },
    once ? { isStableOnly: true, masksSecrets: false } : undefined,
  ).start();
  return {
    started: subscription.started(),
    rejectCandidate: (error) =>
      subscription.rejectCandidate(subscription.isStale ? error : concealed(error, subscription.current)),
    close: () => subscription.close(),
  };
}

/** Every viewer can read a rejection. */
const concealed = (text: string, snapshot: ConfigSnapshot): string =>
  snapshot.masked === undefined ? text : withoutEncrypted(text, releaseOf(snapshot), releaseOf(snapshot.masked()));

function rethrow(error: unknown, snapshot: ConfigSnapshot): never {
  throw new Error(concealed(messageOf(error), snapshot));
}

const releaseOf = ({ defaultsRelease, documents, release, values }: ConfigSnapshot): Release => ({
  revision: `${release}.${defaultsRelease}`,
  values,
  documents: Object.fromEntries([...documents.values()].map(({ name, value }) => [name, value])),
});
