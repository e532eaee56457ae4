import { createHash } from 'node:crypto';
import { type DiscoveryVariant, encodeAnswer, type EncodedResource } from '../resources/resource-encoder.js';
import type { ProxyAnswer } from '../sessions/proxy-session.js';
import { typeUrlOf } from '../sessions/resource-type.js';

const VERSION_LENGTH = 16;

/** An answer as bytes: the encoded resources one after the other, then what is this proxy's own. Protobuf merges such parts. */
export function encodeProxyAnswer(variant: DiscoveryVariant, answer: ProxyAnswer<EncodedResource>): Buffer {
  const { nonce, removed, resources, type } = answer;
  const version = versionOf(resources);
  const own =
    variant === 'incremental'
      ? { systemVersionInfo: version, typeUrl: typeUrlOf(type), nonce, removedResources: removed }
      : { versionInfo: version, typeUrl: typeUrlOf(type), nonce };
  return Buffer.concat([...resources.map((resource) => resource.partOf(variant)), encodeAnswer(variant, own)]);
}

/** The answer to a question for a kind of resource that there is none of here. */
export function encodeEmptyAnswer(variant: DiscoveryVariant, typeUrl: string): Buffer {
  return encodeAnswer(variant, { versionInfo: '0', systemVersionInfo: '0', typeUrl, nonce: '0' });
}

/** Tells answers apart by their contents. */
function versionOf(resources: readonly EncodedResource[]): string {
  const [first] = resources;
  if (first === undefined) return '0';
  if (resources.length === 1) return first.version;
  const hash = createHash('sha256');
  for (const { version } of resources) hash.update(version);
  return hash.digest('hex').slice(0, VERSION_LENGTH);
}
