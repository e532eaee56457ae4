import { anyOf, FROM_THIS_SERVER, given, type Message, type Reader } from './messages.js';

const IDENTITY_SECRET = 'corral:identity';
const TRUST_SECRET = 'corral:trust';
/** The certificate provider in the bootstrap file of gRPC. */
const PROVIDER = { instanceName: 'corral-identity' };
const CONTEXTS = 'envoy.extensions.transport_sockets.tls.v3';

/** Marks the endpoints that Envoy calls without mutual TLS, as a `Struct`. A mark triples an endpoint's size, so migrated ones have none. */
export const UNMIGRATED_MARK: Message = { fields: { unmigrated: { boolValue: true } } };

/** A `StringMatcher` for the SPIFFE id of a service; without a service, of any. */
export function identityMatcher(trustDomain: string, service?: string): Message {
  const prefix = `spiffe://${trustDomain}/service/`;
  return service === undefined ? { prefix } : { exact: prefix + service };
}

/** A caller presents its identity, and accepts only that of the called service. */
export function clientSocket(trustDomain: string, service: string, reader: Reader): Message {
  const peers = [identityMatcher(trustDomain, service)];
  return tlsSocket(
    'UpstreamTlsContext',
    // A resumed session would skip the check of a certificate that has expired since.
    reader === 'envoy'
      ? { commonTlsContext: fromSecrets(peers), maxSessionKeys: { value: 0 } }
      : { commonTlsContext: fromProvider(peers) },
  );
}

/** A sidecar requires one of these identities from its callers. */
export function sidecarSocket(peers: readonly Message[], alpnProtocols: readonly string[]): Message {
  return tlsSocket('DownstreamTlsContext', {
    commonTlsContext: { ...fromSecrets(peers), alpnProtocols },
    requireClientCertificate: { value: true },
    disableStatelessSessionResumption: true,
    disableStatefulSessionResumption: true,
  });
}

/** A gRPC server rejects name matchers here, so only its authorization filter checks the caller's name. */
export function grpcServerSocket(): Message {
  return tlsSocket('DownstreamTlsContext', {
    commonTlsContext: fromProvider(undefined),
    requireClientCertificate: { value: true },
  });
}

function tlsSocket(context: string, message: Message): Message {
  return { name: 'envoy.transport_sockets.tls', typedConfig: anyOf(`${CONTEXTS}.${context}`, message) };
}

function fromSecrets(peers: readonly Message[]): Message {
  return {
    tlsParams: { tlsMaximumProtocolVersion: 'TLSv1_3' },
    tlsCertificateSdsSecretConfigs: [{ name: IDENTITY_SECRET, sdsConfig: FROM_THIS_SERVER }],
    combinedValidationContext: {
      defaultValidationContext: { matchTypedSubjectAltNames: peers.map((matcher) => ({ sanType: 'URI', matcher })) },
      validationContextSdsSecretConfig: { name: TRUST_SECRET, sdsConfig: FROM_THIS_SERVER },
    },
  };
}

function fromProvider(matchSubjectAltNames: readonly Message[] | undefined): Message {
  return {
    tlsCertificateProviderInstance: PROVIDER,
    validationContext: given({ caCertificateProviderInstance: PROVIDER, matchSubjectAltNames }),
  };
}
