/*
 * A caller with a session has one ephemeral for each service that it follows. A survey reaches only connected clients; the ephemeral
 * names one that is frozen or cut off. It is written once, and holds no revision or confirmation.
 */
import type { CallOptions, Client } from '@corral/client';
import { noneIfMissing } from '@corral/client/internal';
import { encodeRecord, formatSessionId } from '@corral/primitives';
import { PersistentNode } from '@corral/recipes';
import { objectIn } from '../instance/curator-json.js';
import type { CallerIdentity, CallerKind } from './caller.js';

const KINDS: readonly CallerKind[] = ['pool', 'template', 'platform'];

export interface PresentCaller extends CallerIdentity {
  readonly kind: CallerKind;
  /** For a platform: the TTL of its DNS answers, which a drain must know also while the platform does not answer. */
  readonly dnsTtlMs?: number | undefined;
  /** For a platform: the address that it listens at, unless that is every address. */
  readonly address?: string | undefined;
  /** For a platform: the addresses of its machine's network interfaces. */
  readonly hostAddresses?: readonly string[] | undefined;
}

/** Keeps the ephemeral from `delayMs` on, until the returned function is called. */
export function announce(client: Client, folder: string, caller: PresentCaller, delayMs: number): () => void {
  const { clock, newId } = client.lifetime.host;
  let node: PersistentNode | undefined;
  const withdraw = (): void => {
    clock.clearTimeout(timer);
    node?.close().catch(() => undefined);
  };
  const timer = clock.background.setTimeout(() => {
    // With the caller's own service in the name, the call graph needs only lists of children.
    node = new PersistentNode(client, `${folder}/${newId()}@${caller.service ?? ''}`, encodeRecord({ ...caller }));
    // An ACL may forbid it. The caller still answers surveys.
    node.start().catch(withdraw);
  }, delayMs);
  return withdraw;
}

/** The service in the name of an ephemeral. */
export function ownServiceIn(name: string): string | undefined {
  return name.slice(name.indexOf('@') + 1) || undefined;
}

/** By session. */
export async function readPresent(
  client: Client,
  folder: string,
  call: CallOptions,
): Promise<Map<string, PresentCaller>> {
  const names = await client.children(folder, call).catch(noneIfMissing);
  const present = new Map<string, PresentCaller>();
  for (const znode of await Promise.all(names.map((name) => client.getOrUndefined(`${folder}/${name}`, call)))) {
    const data = znode && objectIn(znode.data);
    if (znode === undefined || data === undefined) continue;
    const text = (field: string): string | undefined => (typeof data[field] === 'string' ? data[field] : undefined);
    const session = formatSessionId(znode.stat.ephemeralOwner);
    const kind = KINDS.find((each) => each === data['kind']) ?? 'stream';
    present.set(session, {
      kind,
      name: text('name') ?? session,
      host: text('host'),
      incarnation: text('incarnation'),
      service: text('service'),
      ...(kind === 'platform' && { address: text('address') }),
      ...(Array.isArray(data['hostAddresses']) && { hostAddresses: data['hostAddresses'].map(String) }),
      ...(Number.isInteger(data['dnsTtlMs']) && { dnsTtlMs: data['dnsTtlMs'] as number }),
    });
  }
  return present;
}
