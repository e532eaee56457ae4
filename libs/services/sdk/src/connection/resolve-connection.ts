/** Decides how an application connects. The file reads neither files nor the environment of the process. */
import { type ClientOptions, connectOptionsFromEnvironment, InvalidOptionError } from '@corral/client';
import { CLIENT_OPTIONS } from '@corral/client/internal';
import type { Scope } from '@corral/live-config';
import {
  type CorralOptions,
  type CorralUses,
  PLATFORM_OPTIONS,
  type PlatformOptions,
  type SharedApi,
  type SharedClient,
} from '../corral-options.js';
import { type Credentials, credentialsOf, type Environment, valueOf } from './credentials.js';

/** The platforms to use, with every default from the environment filled in. */
export interface Platforms extends Credentials, Pick<ClientOptions, 'logger'> {
  readonly url: readonly string[];
}

/** The server of the local mode. */
export interface LocalServer {
  /** Releases the local file as the configuration of this application. */
  prepare(scope: Scope): Promise<void>;
  close(): Promise<void>;
}

export type DirectOptions = (ClientOptions | SharedClient) & CorralUses & { readonly local?: LocalServer };
export type ThroughPlatforms = (Platforms | SharedApi) & CorralUses;

/** These options name exactly one way of connecting. */
export type ResolvedOptions = DirectOptions | ThroughPlatforms;

type Given = Partial<ClientOptions & SharedClient & SharedApi> & PlatformOptions & CorralUses;

/** The platform of `corral serve` on this machine. */
const LOCAL_URL = 'http://127.0.0.1:8181';

const PLATFORM_NAMES = Object.keys(PLATFORM_OPTIONS);
const SESSION_NAMES = Object.keys(CLIENT_OPTIONS).filter((name) => name !== 'logger');

export function isThroughPlatforms(options: ResolvedOptions): options is ThroughPlatforms {
  return 'url' in options || 'api' in options;
}

/**
 * Chooses between a direct session and platforms. An option takes precedence over an environment variable. If the code chooses the kind of
 * connection, options of the other kind are an error. If the environment chooses, they are ignored, because the same code must then run
 * with both kinds. If nothing names a server, the result is the platform on this machine.
 * @throws InvalidOptionError
 */
export function resolveConnection(options: CorralOptions, environment: Environment): ResolvedOptions {
  const given = Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as Given;
  if (given.client !== undefined) return rejectConflicts(given, 'client', [...PLATFORM_NAMES, 'api']);
  if (given.api !== undefined) return rejectConflicts(given, 'api', [...PLATFORM_NAMES, ...SESSION_NAMES]);
  if (given.connect !== undefined) return rejectConflicts(given, 'connect', PLATFORM_NAMES);
  if (given.url !== undefined) rejectConflicts(given, 'url', SESSION_NAMES);
  const credentials = credentialsOf(given, environment);
  const { caFile, certFile } = credentials;
  let url = given.url ?? valueOf(environment, 'CORRAL_URL');
  if (url === undefined && valueOf(environment, 'CORRAL_SERVER') === undefined) {
    checkLocalIsMeant(options, environment);
    url = LOCAL_URL;
  }
  if (url === undefined) {
    const variables = { ...environment, CORRAL_CA_FILE: caFile, CORRAL_CERT_FILE: certFile };
    return { ...connectOptionsFromEnvironment(variables), ...without(given, PLATFORM_NAMES) };
  }
  if (given.token !== undefined) rejectConflicts(given, 'token', ['tokenFile']);
  return { ...without(given, SESSION_NAMES), url: urlsIn(url), ...credentials };
}

/**
 * Throws if the settings suggest a deployment that lacks a variable. If such a deployment fell back to the local default, its pods would be
 * ready without being registered.
 */
function checkLocalIsMeant(options: CorralOptions, environment: Environment): void {
  const unset = ['connect', 'url'].find((name) => name in options);
  if (unset !== undefined)
    throw new InvalidOptionError(unset, 'is undefined; give it a value, or set CORRAL_URL or CORRAL_SERVER');
  const sign =
    ['CORRAL_URL', 'CORRAL_TOKEN', 'CORRAL_TOKEN_FILE'].find((name) => environment[name] !== undefined) ??
    ((options as Given).token === undefined ? undefined : 'token');
  if (sign !== undefined)
    throw new InvalidOptionError(
      'url',
      `is missing, although ${sign} is set; give CORRAL_URL or CORRAL_SERVER a value`,
    );
}

function urlsIn(url: string | readonly string[]): readonly string[] {
  if (typeof url === 'string') return url.split(',').map((part) => part.trim());
  if (Array.isArray(url)) return url as readonly string[];
  throw new InvalidOptionError('url', 'must be a string such as https://corral:8181, or a list of them');
}

function rejectConflicts(given: Given, chosen: string, names: readonly string[]): ResolvedOptions {
  const other = names.find((name) => name in given);
  if (other === undefined) return given as ResolvedOptions;
  throw new InvalidOptionError(other, `cannot be combined with ${chosen}; remove one of the two`);
}

function without(given: Given, names: readonly string[]): CorralUses {
  return Object.fromEntries(Object.entries(given).filter(([name]) => !names.includes(name)));
}
