import type { ConnectionOptions } from '../../ensemble/connection-options.js';
import { localPlatformUrl } from '../../platform/local-platform.js';
import { platformUrlsOf } from '../../platform/platform-options.js';
import { withPlatform } from '../../platform/with-platform.js';
import type { Facts } from '../facts.js';
import type { Finding } from '../finding.js';

/** Returns the problems of the console's overview. They are warnings, because a team's failing service is no fault of the installation. */
export async function fleetProblems(options: ConnectionOptions, { names }: Facts): Promise<Finding[]> {
  const urls = platformUrlsOf(options) ?? [(await localPlatformUrl(options)) ?? []].flat();
  if (urls.length === 0) return [];
  const fix = `see ${urls[0]}`;
  const judged = names.flatMap(({ collisions = [] }) => collisions);
  try {
    const { problems } = await withPlatform(urls, options, (platform) =>
      platform.request('get', '/v1/overview/problems', {}),
    );
    return problems
      .filter(({ text }) => !judged.some((collision) => text.startsWith(collision.text)))
      .map(({ kind, name, text }) => ({
        severity: 'warning',
        // Services choose these texts, so they must not reach a terminal as control characters.
        where: `${kind} ${name}`.replaceAll(/\p{Cc}/gu, '?'),
        why: text.replaceAll(/\p{Cc}/gu, '?'),
        fix,
      }));
  } catch (error) {
    const why = `The state of the services is unknown: ${(error as Error).message}.`;
    return [{ severity: 'warning', where: urls.join(','), why, fix: 'check the platform and the token' }];
  }
}
