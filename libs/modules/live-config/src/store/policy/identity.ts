import type { Client } from '@corral/client';
import { ErrorCode } from '@corral/model';
import { type ConfigClient, hasCode, withSignal } from '../../znodes/client-port.js';

/** The option by which a platform names the caller that it has authenticated. `author` is free text, and proves nothing. */
export const CALLER = Symbol('caller');

export interface OnBehalfOf {
  /** `null`: the platform has no authentication. */
  readonly [CALLER]?: string | null;
  readonly signal?: AbortSignal | undefined;
}

/** The platform's caller, or what the ensemble has authenticated this connection as. Empty without authentication. */
export async function identitiesOf(client: ConfigClient, options: OnBehalfOf): Promise<string[]> {
  const caller = options[CALLER];
  if (caller !== undefined) return caller === null ? [] : [`token:${caller}`];
  try {
    const all = (await (client as Partial<Client>).whoAmI?.(withSignal(options.signal))) ?? [];
    return all.filter(({ authScheme }) => authScheme !== 'ip').map(({ authScheme, user }) => `${authScheme}:${user}`);
  } catch (error) {
    if (hasCode(error, ErrorCode.unimplemented)) return [];
    throw error;
  }
}
