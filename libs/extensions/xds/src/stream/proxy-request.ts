import { invalidField } from '@corral/api/internal';
import type { NodeMessage } from '../proxy/proxy.js';
import type { ProxyRequest } from '../sessions/proxy-session.js';
import { resourceTypeOf } from '../sessions/resource-type.js';

/** `DiscoveryRequest` and `DeltaDiscoveryRequest`; each has some of the fields. */
export interface DiscoveryMessage {
  readonly node?: NodeMessage | null;
  readonly typeUrl: string;
  readonly responseNonce: string;
  readonly errorDetail?: { readonly message: string } | null;
  readonly resourceNames?: readonly string[];
  readonly resourceNamesSubscribe?: readonly string[];
  readonly resourceNamesUnsubscribe?: readonly string[];
  readonly initialResourceVersions?: Readonly<Record<string, string>>;
}

/** How many resources one message may name. */
const NAMES_MAX = 10_000;
/** The longest name has a service and a version of 255 characters each. */
const NAME_LENGTH_MAX = 600;

/** A message as the session takes it; `undefined` for kinds of resources that are not served. @throws ProblemError */
export function proxyRequest(message: DiscoveryMessage): ProxyRequest | undefined {
  const { errorDetail, initialResourceVersions, resourceNames, responseNonce: nonce, typeUrl } = message;
  const { resourceNamesSubscribe: subscribe, resourceNamesUnsubscribe: unsubscribe } = message;
  if (typeUrl.includes('envoy.api.v2.')) {
    throw invalidField(
      'type_url',
      'must be of xDS v3, not v2: set resource_api_version and transport_api_version to V3',
    );
  }
  const type = resourceTypeOf(typeUrl);
  if (type === undefined) return undefined;
  if ((resourceNames ?? subscribe ?? []).length > NAMES_MAX) {
    throw invalidField('resource_names', `must be at most ${NAMES_MAX}`);
  }
  const names = [resourceNames, subscribe, unsubscribe, Object.keys(initialResourceVersions ?? {})];
  if (names.some((each) => each?.some(({ length }) => length > NAME_LENGTH_MAX))) {
    throw invalidField('resource_names', `must have at most ${NAME_LENGTH_MAX} characters each`);
  }
  const error = errorDetail ? errorDetail.message || 'the proxy gives no reason' : undefined;
  return resourceNames === undefined
    ? {
        type,
        nonce,
        error,
        subscribe: subscribe ?? [],
        unsubscribe: unsubscribe ?? [],
        brought: initialResourceVersions ?? {},
      }
    : { type, nonce, error, names: resourceNames };
}
