import type { Logger } from '@corral/primitives';
import type { Companion } from '@corral/run';
import { execFile } from 'node:child_process';
import { accessSync, constants, statSync } from 'node:fs';
import { get } from 'node:http';
import { delimiter, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { CommandFailedError, ExitCode } from '../command.js';
import type { HostPort, Inbound, SocketPath } from './bootstrap-files.js';
import { accepts, foreignPort, type ListenerPort, type PortWatch } from './free-ports.js';

export interface Sidecar {
  readonly admin: HostPort | SocketPath;
  readonly ports: readonly ListenerPort[];
  /** Those of the ports that the health check connects to. A connection to an upstream's would reach the database. */
  readonly checked: readonly HostPort[];
  /** Nothing may accept connections at this address; see `bypassOf`. */
  readonly bypass?: HostPort | undefined;
}

/** The sidecar is healthy only once it is known to own its ports, and has failed if another program took one, or if callers can bypass it. */
export function sidecarHealth(
  { admin, bypass, checked, ports }: Sidecar,
  watch: PortWatch,
): Pick<Companion, 'check' | 'failure'> {
  let ownsPorts = false;
  let fail!: (reason: string) => void;
  const failure = new Promise<string>((resolve) => (fail = resolve));
  foreignPort(ports, (signal) => activeListeners(admin, signal), watch).then(
    (taken) => {
      if (taken === undefined) ownsPorts = true;
      else fail(`${taken.host}:${taken.port} is taken: another program listens there; change ${taken.flag}`);
    },
    () => undefined,
  );
  const check = async (signal: AbortSignal): Promise<void> => {
    if (!ownsPorts) throw new Error('Envoy does not listen on all of its ports yet');
    // Every check looks, because a program may open its port late, or on other addresses after a restart.
    if (bypass !== undefined && (await accepts(bypass, watch))) {
      const reason = `${bypass.host}:${bypass.port} is reachable around the sidecar, without TLS and rules; let the program listen on 127.0.0.1 only, or pass --insecure`;
      fail(reason);
      throw new Error(reason);
    }
    await Promise.all(checked.map((address) => watch.connect(address, signal)));
  };
  return { check, failure };
}

/** Returns the address at which a program that listens on all interfaces would get calls that no rule has checked. */
export function bypassOf({ app, listen }: Inbound): HostPort | undefined {
  // What would answer there otherwise is the program on loopback, or the sidecar itself.
  return listen.host === app.host || listen.port === app.port ? undefined : { host: listen.host, port: app.port };
}

interface ListenerList {
  readonly listener_statuses?: readonly { readonly name: string }[];
}

/** The names of the listeners on which an Envoy accepts connections. Rejects while it is starting. */
async function activeListeners(admin: HostPort | SocketPath, signal: AbortSignal): Promise<string[]> {
  // Before that, it also lists those that it has yet to listen on.
  await read(admin, '/ready', signal);
  const { listener_statuses: listeners = [] } = JSON.parse(
    await read(admin, '/listeners?format=json', signal),
  ) as ListenerList;
  return listeners.map(({ name }) => name);
}

function read(admin: HostPort | SocketPath, path: string, signal: AbortSignal): Promise<string> {
  return new Promise((resolve, reject) => {
    const address = 'path' in admin ? { socketPath: admin.path } : admin;
    get({ ...address, path, signal, agent: false }, (response) => {
      const body = text(response);
      if (response.statusCode === 200) resolve(body);
      else body.then((state) => reject(new Error(`Envoy is not ready: ${state.trim()}`)), reject);
    }).on('error', reject);
  });
}

/** An older Envoy ignores the fields that it does not know, such as the one for offers of TLS. */
const VERSION_MIN = { major: 1, minor: 34 };
/** As in `envoy  version: COMMIT/1.40.2/Clean/RELEASE/BoringSSL`. */
const VERSION = /version: \w+\/((\d+)\.(\d+)[^/]*)\//;
const VERSION_MS_MAX = 30_000;

/** The path of an Envoy that is new enough. @throws CommandFailedError */
export async function findEnvoy(name: string, logger: Logger): Promise<string> {
  const envoy = locate(name);
  const minimum = `${VERSION_MIN.major}.${VERSION_MIN.minor}`;
  const [, version, major, minor] = VERSION.exec(await versionOutputOf(envoy)) ?? [];
  if (version === undefined) {
    // A wrapper script may not pass the option on.
    logger('warn', 'failed to read the version of Envoy', { envoy, minimum });
  } else if ((Number(major) - VERSION_MIN.major || Number(minor) - VERSION_MIN.minor) < 0) {
    throw unusable(`--mesh requires Envoy ${minimum} or later, but ${envoy} is ${version}`);
  }
  return envoy;
}

function versionOutputOf(envoy: string): Promise<string> {
  return new Promise((done) => {
    execFile(envoy, ['--version'], { timeout: VERSION_MS_MAX }, (_error, stdout) => done(stdout));
  });
}

function locate(name: string): string {
  const isPath = name.includes('/');
  const directories = isPath ? ['.'] : (process.env['PATH'] ?? '').split(delimiter).filter(Boolean);
  const found = directories.map((directory) => resolve(directory, name)).find(isExecutable);
  if (found !== undefined) return found;
  throw unusable(
    `--mesh requires Envoy, but ${JSON.stringify(name)} is ${isPath ? 'not an executable file' : 'not on the PATH'}`,
  );
}

function unusable(reason: string): CommandFailedError {
  return new CommandFailedError(`${reason}; install Envoy, or give its path with --envoy or CORRAL_ENVOY`, {
    exitCode: ExitCode.wrapperFailure,
  });
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
