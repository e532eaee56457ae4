import { decodeText, formatHost } from '@corral/primitives';
import { offLoop } from '@corral/timing';
import type { JSONWebKeySet } from 'jose';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import type { Issuer } from './token-file-issuers.js';

const FETCH_MS_MAX = 5_000;
const FILE_REFRESH_MS = 1_000;
const API_SERVER_REFRESH_MS = 30_000;
/** Public issuers throttle their callers. */
const DISCOVERY_REFRESH_MS = 300_000;

/** Where the signing keys of an issuer come from. */
export interface KeySource {
  readonly issuer: string;
  readonly isRemote: boolean;
  /** A key that the issuer withdraws stops working within this time. */
  readonly refreshMs: number;
  fetch(): Promise<JSONWebKeySet>;
}

export function keySourceOf({ issuer, keysFile, kubernetesCredentials }: Issuer): KeySource {
  if (keysFile !== undefined) {
    return {
      issuer,
      isRemote: false,
      refreshMs: FILE_REFRESH_MS,
      fetch: async () => JSON.parse(await readText(keysFile)) as JSONWebKeySet,
    };
  }
  if (kubernetesCredentials !== undefined) {
    return {
      issuer,
      isRemote: true,
      refreshMs: API_SERVER_REFRESH_MS,
      fetch: () => askKubernetes(kubernetesCredentials),
    };
  }
  return { issuer, isRemote: true, refreshMs: DISCOVERY_REFRESH_MS, fetch: () => discoverKeys(issuer) };
}

const readText = async (file: string): Promise<string> => decodeText(await offLoop(readFile(file)), file);

async function discoverKeys(issuer: string): Promise<JSONWebKeySet> {
  const url = `${issuer.replace(/\/$/, '')}/.well-known/openid-configuration`;
  const { jwks_uri: keysUrl } = await fetchJson<{ readonly jwks_uri?: string }>(url);
  if (keysUrl === undefined) throw new Error(`${url} names no jwks_uri`);
  return fetchJson(keysUrl);
}

async function fetchJson<T>(url: string): Promise<T> {
  const response = await fetch(url, { signal: AbortSignal.timeout(FETCH_MS_MAX), redirect: 'error' });
  if (response.ok) return (await response.json()) as T;
  await response.body?.cancel();
  throw new Error(`${url} answers with ${response.status}`);
}

/** Asks the API server of the cluster that this pod runs in. The files are read each time, because the kubelet replaces them. */
async function askKubernetes(credentials: string): Promise<JSONWebKeySet> {
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port = '443' } = process.env;
  if (host === undefined)
    throw new Error('KUBERNETES_SERVICE_HOST is not set; kubernetesCredentials works only in a pod');
  const [ca, token] = await Promise.all([readText(join(credentials, 'ca.crt')), readText(join(credentials, 'token'))]);
  const url = `https://${formatHost({ host, port: Number(port) })}/openid/v1/jwks`;
  const request = get(url, {
    ca,
    agent: false,
    headers: { authorization: `Bearer ${token.trim()}` },
    signal: AbortSignal.timeout(FETCH_MS_MAX),
  });
  // An error after the headers also fails the reading of the body, which reports it.
  request.on('error', () => undefined);
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  if (response.statusCode === 200) return (await json(response)) as JSONWebKeySet;
  response.destroy();
  throw new Error(
    `${url} answers with ${response.statusCode}; the pod needs the role system:service-account-issuer-discovery`,
  );
}
