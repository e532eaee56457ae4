import { type CallOptions, type Client, NoAuthError } from '@corral/client';
import { objectIn } from '../instance/curator-json.js';
import type { Layout } from '../layout.js';

/** Whether the record of an evacuation keeps the instances of its host DRAINING. */
export function drainsInstances(data: Buffer | undefined): boolean {
  return data !== undefined && objectIn(data)?.['phase'] === 'draining';
}

export async function isEvacuated(client: Client, layout: Layout, host: string, call: CallOptions): Promise<boolean> {
  try {
    return drainsInstances((await client.getOrUndefined(layout.evacuation(host), call))?.data);
  } catch (error) {
    // Platforms drain the instance after it has registered.
    if (error instanceof NoAuthError) return false;
    throw error;
  }
}
