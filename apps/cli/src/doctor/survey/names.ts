import { Client } from '@corral/client';
import type { PlatformConfig } from '@corral/platform';
import { loadPlatformConfiguration } from '@corral/platform/internal';
import { silentLogger } from '@corral/primitives';
import { readNameCollisions } from '@corral/recipes/internal';
import { loadUnservedVersions } from '@corral/xds';
import type { PartialFacts } from '../facts.js';
import type { Credentials } from './client-port.js';
import { readPlainSecrets } from './plain-secrets.js';

const ANSWER_MS_MAX = 5000;

/**
 * Adds the name collisions, the secrets in plain text and the unserved versions to the facts, if a member has allowed the survey to read its tree. `connect` defaults
 * to that member.
 */
export async function withNames(
  found: readonly PartialFacts[],
  own: Credentials,
  connect?: string,
  platform?: PlatformConfig,
): Promise<PartialFacts[]> {
  const [tree] = found.flatMap(({ trees = [] }) => trees);
  if (tree === undefined) return [...found];
  const place = connect ?? tree.place;
  let client: Client | undefined;
  try {
    const options = { connect: place, ...own, readOnly: true, logger: silentLogger };
    client = await Client.connect(options, { timeoutMs: ANSWER_MS_MAX });
    const collisions = await readNameCollisions(client, AbortSignal.timeout(ANSWER_MS_MAX));
    const roots = platform ?? (await loadPlatformConfiguration({ environment: {} }));
    const { readUnservedVersions } = await loadUnservedVersions();
    // Credentials may read the names and not the configuration.
    const unservedVersions = await readUnservedVersions(client, roots, AbortSignal.timeout(ANSWER_MS_MAX)).catch(
      () => [],
    );
    const plainSecrets = await readPlainSecrets(client, roots.configRoot).catch(() => []);
    return [...found, { names: [{ place, collisions }], plainSecrets, unservedVersions }];
  } catch {
    // A secured ensemble is meant to show nothing to a survey without a login, so that is no finding.
    return own.auth?.length ? [...found, { names: [{ place, collisions: undefined }] }] : [...found];
  } finally {
    await client?.close();
  }
}
