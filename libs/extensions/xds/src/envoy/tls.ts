import type { TlsPolicy } from '@corral/mesh';
import { anyOf, given, type Message } from './messages.js';
import type { Reader } from './reader.js';

const CONTEXT = 'envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext';

/** TLS from a proxy to the instances. Envoy reads files; gRPC asks a certificate provider of its bootstrap file. */
export function transportSocket(tls: TlsPolicy, reader: Reader): Message {
  const commonTlsContext = reader === 'envoy' ? fromFiles(tls) : fromProvider(tls);
  return {
    name: 'envoy.transport_sockets.tls',
    typedConfig: anyOf(CONTEXT, given({ sni: tls.serverName, commonTlsContext })),
  };
}

function fromFiles({ caFile, certificateFile, keyFile, names }: TlsPolicy): Message {
  const matchTypedSubjectAltNames = names?.map((exact) => ({ sanType: 'DNS', matcher: { exact } }));
  return given({
    // As a client, Envoy stops at TLS 1.2 by default. gRPC rejects this field.
    tlsParams: { tlsMaximumProtocolVersion: 'TLSv1_3' },
    validationContext:
      caFile === undefined ? undefined : given({ trustedCa: { filename: caFile }, matchTypedSubjectAltNames }),
    tlsCertificates:
      certificateFile === undefined
        ? undefined
        : [{ certificateChain: { filename: certificateFile }, privateKey: { filename: keyFile } }],
  });
}

function fromProvider({ certificateFile, certificateProvider = 'default', names }: TlsPolicy): Message {
  const provider = { instanceName: certificateProvider };
  // gRPC ignores the typed matchers (gRFC A29), and without matchers accepts every certificate of the CA.
  const matchSubjectAltNames = names?.map((exact) => ({ exact }));
  return given({
    validationContext: given({ caCertificateProviderInstance: provider, matchSubjectAltNames }),
    tlsCertificateProviderInstance: certificateFile === undefined ? undefined : provider,
  });
}
