import { localHostOf, placeOf } from '@corral/coordinator';
import type { PlatformConfig } from '@corral/platform';
import { checkPlatformFiles, readTokenFile } from '@corral/platform/internal';
import { connect } from 'node:http2';
import { lookUpFirst } from '../../host/look-up.js';
import type { AdminTokenFacts, PartialFacts, PortFacts, StrangerAccess } from '../facts.js';
import { ANY_CERTIFICATE, askHttp, certificateFacts, peerCertificate } from '../probes/ask-http.js';
import { isExposed } from '../probes/outside.js';
import { secretFile } from '../probes/secret-file.js';
import { auditDirectoryFaults, faultsOf, ifUsable, issuerKeyFaults } from './faults.js';

/** Any caller who may read something is served there. */
const PATH = '/v1/registry/services';

/** Looks at a platform of this machine: its files, and its ports if it runs. `file` is where its settings are. */
export async function surveyPlatform(config: PlatformConfig, file = 'defaults'): Promise<PartialFacts[]> {
  const { credentialFile, grpcAddress, grpcEnabled, grpcPort, httpAddress, httpPort, keyFile, tokenFile } = config;
  const http = async (host: string, hasTls: boolean): Promise<StrangerAccess | undefined> =>
    (await askHttp({ host, port: httpPort, hasTls }, PATH))?.access;
  const grpc = (host: string, hasTls: boolean): Promise<StrangerAccess | undefined> => askGrpc(host, grpcPort, hasTls);
  const access: StrangerAccess = tokenFile === undefined ? 'served' : 'rejected';
  const configured =
    config.tlsCertFile === undefined ? { plain: access, tls: undefined } : { plain: undefined, tls: access };
  const ports = await Promise.all([
    surveyPort({ kind: 'http', address: httpAddress, port: httpPort, ask: http, configured }),
    ...(grpcEnabled ? [surveyPort({ kind: 'grpc', address: grpcAddress, port: grpcPort, ask: grpc, configured })] : []),
  ]);
  return [
    ...ports,
    {
      faults: [
        ...(await faultsOf(checkPlatformFiles(config), file)),
        ...(tokenFile === undefined ? [] : issuerKeyFaults(tokenFile)),
        ...(config.auditEnabled
          ? auditDirectoryFaults(config.auditDirectory, `${file} (platform.audit.directory)`)
          : []),
      ],
      files: [
        ...secretFile(tokenFile, 'who has tokens, and what for'),
        ...secretFile(credentialFile, 'the credentials of the platform'),
        ...secretFile(keyFile, 'the keys of encrypted configuration'),
        ...secretFile(config.connectKeyFile ?? config.connectCertFile, 'the private key of the platform'),
        ...secretFile(config.tlsKeyFile ?? config.tlsCertFile, 'the private key of the platform'),
        ...secretFile(config.tlsPasswordFile, 'the password of the private key'),
      ],
      adminTokens: tokenFile === undefined ? [] : adminTokensIn(tokenFile, config.hasStoredTokens),
    },
  ];
}

interface PlatformPort {
  readonly kind: 'http' | 'grpc';
  readonly address: string;
  readonly port: number;
  readonly ask: (host: string, hasTls: boolean) => Promise<StrangerAccess | undefined>;
  /** For a platform that does not answer. */
  readonly configured: Pick<PortFacts, 'plain' | 'tls'>;
}

async function surveyPort({ address, ask, configured, kind, port }: PlatformPort): Promise<PartialFacts> {
  const host = localHostOf(address);
  const place = placeOf(address, port);
  const [exposed, plain, certificate] = await Promise.all([
    isExposed(address, port),
    ask(host, false),
    peerCertificate(host, port),
  ]);
  const tls = certificate && ((await ask(host, true)) ?? 'rejected');
  const isAnswering = plain !== undefined || tls !== undefined;
  const facts: PortFacts = { kind, place, isExposed: exposed, isAnswering, plain, tls };
  return {
    ports: [isAnswering ? facts : { ...facts, ...configured }],
    certificates: certificate === undefined ? [] : [certificateFacts(place, certificate, [])],
  };
}

/** A cluster that stores its tokens needs the operator's in a file, as the way back in after a mistake. */
function adminTokensIn(file: string, hasStoredTokens: boolean): AdminTokenFacts[] {
  return (ifUsable(() => readTokenFile(file))?.entries ?? [])
    .filter(({ grants }) => grants.some(({ role, ...on }) => role === 'admin' && Object.values(on).includes('*')))
    .filter(({ name }) => !hasStoredTokens || name !== 'operator')
    .map(({ name }) => ({ file, name }));
}

const ANSWER_MS_MAX = 3_000;
const METHOD = '/corral.registry.v1.Registry/List';
/** A `ListRequest` for the service "doctor": a frame of gRPC, with field 1 in it. */
const MESSAGE = Buffer.from([0, 0, 0, 0, 8, 0x0a, 6, ...Buffer.from('doctor')]);
const UNAUTHENTICATED = 16;

/** Asks a platform for instances over gRPC, without a token. `undefined`: nothing there speaks gRPC. */
export async function askGrpc(host: string, port: number, hasTls: boolean): Promise<StrangerAccess | undefined> {
  const lookup = await lookUpFirst(host);
  return new Promise((resolve) => {
    const session = connect(`${hasTls ? 'https' : 'http'}://${placeOf(host, port)}`, { ...ANY_CERTIFICATE, lookup });
    const end = (access?: StrangerAccess): void => {
      session.destroy();
      resolve(access);
    };
    session.setTimeout(ANSWER_MS_MAX, () => end());
    session.on('error', () => end());
    session.once('close', () => end());
    const call = session.request({
      ':method': 'POST',
      ':path': METHOD,
      'content-type': 'application/grpc',
      te: 'trailers',
    });
    const read = (headers: Readonly<Record<string, unknown>>): void => {
      const status = headers['grpc-status'];
      if (status !== undefined) end(Number(status) === UNAUTHENTICATED ? 'rejected' : 'served');
    };
    call.on('error', () => end());
    call.once('response', read);
    call.once('trailers', read);
    call.resume();
    call.end(MESSAGE);
  });
}
