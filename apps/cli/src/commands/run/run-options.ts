import { lastKnownLookup } from '@corral/client/internal';
import { placeInLane } from '@corral/primitives';
import type { Probe } from '@corral/probes';
import { defaultProcessName, withConfigScope } from '@corral/recipes/internal';
import {
  type ConfigSpec,
  type Confirm,
  type FileOwner,
  type FileSpec,
  programNameOf,
  type Reload,
  RELOAD_SIGNALS,
  type RunSettings,
  runsGunicorn,
  type Timing,
} from '@corral/run';
import { ownLane, profilesOfEnvironment } from '@corral/sdk/internal';
import { isGuest } from '@corral/sdk/internal';
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { isIPv6 } from 'node:net';
import { resolve } from 'node:path';
import { UsageError } from '../../command.js';
import { hostOf } from '../../host/system-host.js';
import {
  commandOf,
  fileOf,
  isUrl,
  maxUnavailableOf,
  modeOf,
  pairsOf,
  patternOf,
  reloadOf,
  signalOf,
  templateOf,
  urlOf,
} from './flag-values.js';
import type { RunFlags } from './run-flags.js';

const DURATION_MS_MAX = 86_400_000;

/** Flags that would have no effect without another. */
const REQUIRES: readonly (readonly [keyof RunFlags, readonly (keyof RunFlags)[]])[] = [
  ['service', ['zone', 'instanceVersion', 'weight', 'tag', 'metadata', 'namedPort']],
  ['mesh', ['envoy', 'meshPlatform', 'meshPort', 'meshProtocol', 'meshListen', 'meshNamespace', 'meshAdmin']],
  ['port', ['service']],
  ['config', ['env', 'file', 'profile', 'label', 'keyFile']],
  ['metrics', ['requestMetric']],
];

/** Where the run takes place. */
export interface Place {
  readonly address: string;
  readonly hostname: string;
  /** What it is evacuated by. Containers may share it, so default ids use `hostname`. */
  readonly host?: string;
  readonly pid: number;
}

/** @throws UsageError */
export function runOptionsOf(flags: RunFlags, words: readonly string[], place: Place): RunSettings {
  const command = words.length === 0 ? undefined : words;
  const files = [...(flags.template ?? []).map(templateOf), ...(flags.file ?? []).map(fileOf)];
  checkCombination(flags, command !== undefined, files);
  const asked = flags.confirm === undefined ? undefined : confirmOf(flags.confirm, command);
  const reload = reloadOf(flags.reload ?? impliedReload(asked, command));
  if (asked !== undefined && reload.kind === 'restart') {
    throw new UsageError(
      '--confirm requires --reload with a signal, a URL, a command or none; a restart needs no evidence',
    );
  }
  if (command === undefined && (reload.kind === 'restart' || reload.kind === 'signal')) {
    throw new UsageError(`--reload ${flags.reload} requires a command; a sidecar reloads with a command or a URL`);
  }
  const { instanceVersion: version, namedPort: ports, port, service, tag: tags, weight, zone } = flags;
  const id = nameOf(flags, place);
  const details = Object.entries({ host: place.host, port, ports, tags, version, weight, zone }).filter(
    ([, value]) => value !== undefined,
  );
  const { region } = flags;
  const config = configOf(flags, id);
  const metadata = { ...(region !== undefined && { region }), ...pairsOf('--metadata', flags.metadata) };
  const isCheckedByTcp = (flags.checkCommand ?? flags.check ?? 'tcp') === 'tcp';
  const lane = ownLane();
  const instance =
    service === undefined
      ? undefined
      : withConfigScope({ service, id, address: place.address, metadata, ...Object.fromEntries(details) }, config);
  return {
    command,
    region,
    caller: { name: id, host: place.host, service },
    instance: lane === undefined ? (isGuest() ? undefined : instance) : instance && placeInLane(instance, lane),
    check: checkOf(flags, place.address),
    checkedPort: command && service !== undefined && checksPort(flags) ? port : undefined,
    // gunicorn opens its port before its workers load the application, and keeps it open while they are replaced.
    loadCheck:
      isCheckedByTcp && runsGunicorn({ command, confirm: asked }) ? checkOf(flags, place.address, true) : undefined,
    config,
    metrics: metricsOf(flags, place.address),
    exportsEnv: flags.env === true,
    env: { prefix: flags.envPrefix ?? '', allowed: flags.envAllow ?? [] },
    files,
    fileMode: flags.fileMode === undefined ? undefined : modeOf(flags.fileMode),
    fileOwner: flags.fileOwner === undefined ? undefined : ownerOf(flags.fileOwner),
    writesInPlace: flags.inPlace === true,
    validators: (flags.validate ?? []).map((text) => commandOf('--validate', text)),
    reload,
    confirm: flags.confirm === undefined ? impliedConfirm(command, reload) : asked,
    maxUnavailable: maxUnavailableOf(flags.maxUnavailable ?? '25%'),
    errorPattern: flags.errorPattern === undefined ? undefined : patternOf(flags.errorPattern),
    stopSignal: flags.stopSignal === undefined ? undefined : signalOf('--stop-signal', flags.stopSignal),
    once: flags.once === true,
    isGuest: isGuest(),
    lane,
    localCopy: flags.localCopy,
    timing: timingOf(flags),
  };
}

/** The id of the instance and the subscriber. Scripts compute the one with a port, so it is never shortened to a hash. */
function nameOf({ address, id, port }: RunFlags, { hostname, pid }: Place): string {
  if (id !== undefined) return id;
  if (port === undefined) return defaultProcessName({ host: hostname, pid });
  const host = (address ?? hostname).replaceAll(/[^\w.-]/g, '-').replace(/^[^a-z\d]+/i, '');
  return `${host.slice(0, 100)}-${port}`;
}

const flagOf = (name: string): string => `--${name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;

function checkCombination(flags: RunFlags, hasCommand: boolean, files: readonly FileSpec[]): void {
  for (const [required, dependents] of REQUIRES) {
    const given = dependents.find((name) => flags[name] !== undefined);
    if (given && flags[required] === undefined) throw new UsageError(`${flagOf(given)} requires ${flagOf(required)}`);
  }
  const { config, env, envPrefix = '', errorPattern, once, port = 1, reload, service, validate } = flags;
  const paths = files.flatMap((file) => [file.path, ...('template' in file ? [file.template] : [])]);
  const twice = files.find(({ path }) => paths.filter((other) => resolve(other) === resolve(path)).length > 1);
  const hasOutput = files.length > 0 || env === true;
  const ofFiles = (['confirm', 'fileOwner', 'inPlace', 'reloadInterval'] as const).find(
    (name) => flags[name] !== undefined,
  );
  const faults: readonly (readonly [unknown, string])[] = [
    [!hasCommand && env, '--env requires a command after "--"; for a dotenv file, use --file PATH.env'],
    [config && !hasOutput, '--config requires --env, --file or --template'],
    [
      !hasCommand && !hasOutput && !service && !flags.mesh && !flags.upstream,
      'nothing to do: give a command after "--", --service, --upstream, --file or --template',
    ],
    [once && !hasCommand && flags.upstream, '--once without a command exits at once, so it cannot serve --upstream'],
    [
      !hasOutput && (validate ?? reload),
      `${validate ? '--validate' : '--reload'} requires --env, --file or --template`,
    ],
    [
      !(hasCommand && hasOutput) && flags.maxUnavailable,
      '--max-unavailable limits restarts, so it requires a command and --env, --file or --template',
    ],
    [
      !hasCommand && errorPattern,
      '--error-pattern requires a command: a sidecar does not see the output of the program',
    ],
    [once && !hasCommand && service, '--once without a command exits at once, so it cannot keep --service registered'],
    [files.length === 0 && ofFiles, `${flagOf(ofFiles ?? '')} requires --file or --template`],
    [once && flags.confirm, '--once never reloads, so --confirm has no effect'],
    [twice, `${twice?.path} is named twice; each file needs a path of its own`],
    [flags.host !== undefined && !/^\w[\w.-]{0,252}$/.test(flags.host), '--host must be a host name, such as web-7'],
    [port < 1 || port > 65_535, '--port must be from 1 to 65535'],
    [
      !/^(?:[A-Za-z_]\w*)?$/.test(envPrefix),
      '--env-prefix must begin with a letter, and hold only letters, digits and _',
    ],
  ];
  const fault = faults.find(([isFaulty]) => Boolean(isFaulty));
  if (fault !== undefined) throw new UsageError(fault[1]);
}

const checksPort = ({ check = 'tcp', checkCommand }: RunFlags): boolean =>
  checkCommand === undefined && check !== 'none' && !isUrl(check);

/** The check goes to the registered address, so it also fails for a program that listens only on another one. */
function checkOf(flags: RunFlags, registered: string, untilAccepted = false): Probe | undefined {
  const { address, check, checkCommand, port, service } = flags;
  const { commandProbe, grpcProbe, httpProbe, tcpProbe } = hostOf(flags).probes;
  if (checkCommand !== undefined) {
    if (check !== undefined) throw new UsageError('use either --check or --check-command');
    const [program = '', ...args] = commandOf('--check-command', checkCommand);
    return commandProbe(program, ...args);
  }
  if (check === 'none' || (check ?? port) === undefined) return undefined;
  if (check !== undefined && isUrl(check)) return httpProbe(urlOf('--check', check));
  if (check !== undefined && !/^(?:tcp|grpc|\/[!-~]*)$/.test(check)) {
    throw new UsageError(
      `--check must be a path such as /health, a URL, tcp, grpc or none, not ${JSON.stringify(check)}`,
    );
  }
  if (port === undefined) throw new UsageError(`--check ${check} requires --port`);
  const target = {
    host: (service ?? address) === undefined ? '127.0.0.1' : registered,
    port,
    lookup: lastKnownLookup(),
  };
  if (check === undefined || check === 'tcp') return tcpProbe({ ...target, ...(untilAccepted && { untilAccepted }) });
  return check === 'grpc' ? grpcProbe(target) : httpProbe({ ...target, path: check });
}

function configOf({ config, label, profile }: RunFlags, instanceId: string): ConfigSpec | undefined {
  if (config === undefined) return undefined;
  const [, namespace, application] = /^([^/]+)\/([^/]+)$/.exec(config) ?? [];
  if (namespace === undefined || application === undefined) {
    throw new UsageError(`--config must be NAMESPACE/APPLICATION, such as shop/billing, not ${JSON.stringify(config)}`);
  }
  return {
    namespace,
    application,
    profiles: profile ?? profilesOfEnvironment(config),
    labels: pairsOf('--label', label),
    instanceId,
  };
}

/** By default, Kubernetes waits 30 s before it kills a process, and systemd 90 s. */
function hasPatientSupervisor(): boolean {
  const { KUBERNETES_SERVICE_HOST, SYSTEMD_EXEC_PID } = process.env;
  return KUBERNETES_SERVICE_HOST !== undefined || SYSTEMD_EXEC_PID === String(process.pid);
}

function timingOf(flags: RunFlags): Timing {
  type Duration =
    | 'checkInterval'
    | 'checkTimeout'
    | 'drain'
    | 'healthTimeout'
    | 'minHealthy'
    | 'reloadInterval'
    | 'shutdownTimeout'
    | 'stopTimeout'
    | 'wait';
  const ms = (name: Duration, byDefault: number, min = 0): number => {
    const value = flags[name] ?? byDefault;
    if (value >= min && value <= DURATION_MS_MAX) return value;
    throw new UsageError(`${flagOf(name)} must be from ${min} to ${DURATION_MS_MAX} milliseconds`);
  };
  return {
    checkIntervalMs: ms('checkInterval', 2000, 50),
    checkTimeoutMs: ms('checkTimeout', 5000, 50),
    minHealthyMs: ms('minHealthy', 1000),
    startTimeoutMs: ms('healthTimeout', 60_000, 100),
    reloadTimeoutMs: ms('healthTimeout', 10_000, 100),
    reloadIntervalMs: ms('reloadInterval', 1000),
    drainMs: flags.drain === undefined ? undefined : ms('drain', 0),
    shutdownTimeoutMs: flags.shutdownTimeout === undefined ? undefined : ms('shutdownTimeout', 0),
    hasWholeShutdown: flags.shutdownTimeout !== undefined || hasPatientSupervisor(),
    stopTimeoutMs: ms('stopTimeout', 30_000),
    waitMs: ms('wait', 30_000, 100),
  };
}

// `--confirm`, and what it and `--reload` imply for each other.

type Command = readonly string[] | undefined;

const PROMETHEUS_URL = 'http://127.0.0.1:9090';

/** `undefined` for `none`. @throws UsageError */
function confirmOf(text: string, command: Command): Confirm | undefined {
  if (text === 'none') return undefined;
  if (isUrl(text)) return { kind: 'http', url: urlOf('--confirm', text) };
  const [, kind, argument] = /^(\w+)(?::(.+))?$/s.exec(text) ?? [];
  if (kind === 'postgres') return { kind, connection: argument };
  if (kind === 'prometheus') return { kind, url: urlOf('--confirm', argument ?? PROMETHEUS_URL) };
  if (kind !== 'nginx' && kind !== 'haproxy' && kind !== 'gunicorn') {
    return { kind: 'command', command: commandOf('--confirm', text) };
  }
  if ((argument ?? command) === undefined) {
    throw new UsageError(`a sidecar must be told the master process: --confirm ${kind}:PIDFILE`);
  }
  if (kind === 'gunicorn' && command?.includes('--preload') === true) {
    throw new UsageError('with --preload, gunicorn does not load the application again; use --reload restart');
  }
  return { kind, pidFile: argument };
}

/** The default of `--reload`. @throws UsageError */
function impliedReload(confirm: Confirm | undefined, command: Command): string {
  if (confirm === undefined || confirm.kind === 'command' || confirm.kind === 'http') {
    return command === undefined ? 'none' : 'restart';
  }
  if (command !== undefined) return RELOAD_SIGNALS[confirm.kind];
  throw new UsageError(`--confirm ${confirm.kind} in a sidecar requires --reload with a command or a URL`);
}

/** The default of `--confirm`: only presets that need no address, no login and no assumption about the configuration. */
function impliedConfirm(command: Command, reload: Reload): Confirm | undefined {
  const kind = programNameOf(command);
  if (kind !== 'nginx' && kind !== 'haproxy') return undefined;
  return reload.kind === 'signal' && reload.signal === RELOAD_SIGNALS[kind] ? { kind } : undefined;
}

/** Reads `--file-owner`, with names or numbers. @throws UsageError */
function ownerOf(text: string): FileOwner {
  const [, user, group] = /^([^:]+)?(?::([^:]+))?$/.exec(text) ?? [];
  if ((user ?? group) === undefined) throw new UsageError('--file-owner must be USER, USER:GROUP or :GROUP');
  return {
    uid: user === undefined ? undefined : idOf('passwd', user),
    gid: group === undefined ? undefined : idOf('group', group),
  };
}

function idOf(database: 'group' | 'passwd', name: string): number {
  if (/^\d{1,10}$/.test(name)) return Number(name);
  // Only getent knows directory services, and not every system has it.
  const { status, stdout } = spawnSync('getent', [database, '--', name], { encoding: 'utf8' });
  const file = `/etc/${database}`;
  const lines = status === 0 ? stdout : existsSync(file) ? readFileSync(file, 'utf8') : '';
  const id = lines
    .split('\n')
    .find((line) => line.startsWith(`${name}:`))
    ?.split(':')[2];
  if (id !== undefined) return Number(id);
  throw new UsageError(
    `--file-owner: there is no ${database === 'group' ? 'group' : 'user'} "${name}"; give its number`,
  );
}

/** A path is read at the same address as the health check. @throws UsageError */
function metricsOf(
  { address, check, config, metrics, once, port, requestMetric, service }: RunFlags,
  registered: string,
): RunSettings['metrics'] {
  if (metrics === undefined) return undefined;
  if ((config ?? service) === undefined) throw new UsageError('--metrics requires --config or --service');
  if (once === true) throw new UsageError('--once takes no part in rollouts, so --metrics has no effect');
  if (!isUrl(metrics) && (!/^\/[!-~]*$/.test(metrics) || port === undefined))
    throw new UsageError('--metrics must be a URL, or with --port a path such as /metrics');
  const host = (service ?? address) === undefined ? '127.0.0.1' : registered;
  const url = urlOf(
    '--metrics',
    isUrl(metrics) ? metrics : `http://${isIPv6(host) ? `[${host}]` : host}:${port}${metrics}`,
  );
  const [, metric, statusLabel] = /^([A-Za-z_]\w*)(?::(\w+))?$/.exec(requestMetric ?? '') ?? [];
  if (requestMetric !== undefined && metric === undefined)
    throw new UsageError('--request-metric must be NAME or NAME:LABEL, such as api_calls_total:result');
  const probed = [url, check ?? '']
    .filter((each) => isUrl(each) || each.startsWith('/'))
    .map((each) => new URL(each, url).pathname);
  return { url, metric, statusLabel, ignoredPaths: probed };
}
