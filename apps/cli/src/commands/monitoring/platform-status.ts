import type { Client } from '@corral/client';
import { Registry } from '@corral/registry';
import { listPlatforms } from '@corral/serving';
import { tableOf } from '../../print-lines.js';

export interface PlatformRow {
  readonly platform: string;
  /** A session is no evidence of health, which `corral health` checks. */
  readonly state: 'registered';
  readonly version: string;
}

export async function readPlatformRows(client: Client): Promise<PlatformRow[]> {
  const platforms = await listPlatforms(client, new Registry(client).layout);
  return platforms.map(({ id, name = id, version }) => ({
    platform: name,
    state: 'registered',
    version: version === undefined ? 'unknown' : `corral ${version}`,
  }));
}

export function platformTable(rows: readonly PlatformRow[]): string[] {
  if (rows.length === 0) return ['no platform is registered'];
  return tableOf([['platform', 'state', 'version'], ...rows.map((row) => [row.platform, row.state, row.version])]);
}
