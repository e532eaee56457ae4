/** `--confirm`, and what it and `--reload` imply for each other. */
import { type Confirm, programNameOf, type Reload, RELOAD_SIGNALS } from '@corral/run';
import { UsageError } from '../../command.js';
import { commandOf, isUrl, urlOf } from './flag-values.js';

type Command = readonly string[] | undefined;

const PROMETHEUS_URL = 'http://127.0.0.1:9090';

/** `undefined` for `none`. @throws UsageError */
export function confirmOf(text: string, command: Command): Confirm | undefined {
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
export function impliedReload(confirm: Confirm | undefined, command: Command): string {
  if (confirm === undefined || confirm.kind === 'command' || confirm.kind === 'http') {
    return command === undefined ? 'none' : 'restart';
  }
  if (command !== undefined) return RELOAD_SIGNALS[confirm.kind];
  throw new UsageError(`--confirm ${confirm.kind} in a sidecar requires --reload with a command or a URL`);
}

/** The default of `--confirm`: only presets that need no address, no login and no assumption about the configuration. */
export function impliedConfirm(command: Command, reload: Reload): Confirm | undefined {
  const kind = programNameOf(command);
  if (kind !== 'nginx' && kind !== 'haproxy') return undefined;
  return reload.kind === 'signal' && reload.signal === RELOAD_SIGNALS[kind] ? { kind } : undefined;
}
