/** The signal conventions of common servers. */
import { basename } from 'node:path';
import type { RunOptions } from './options.js';

export const RELOAD_SIGNALS = {
  gunicorn: 'SIGHUP',
  haproxy: 'SIGUSR2',
  nginx: 'SIGHUP',
  postgres: 'SIGHUP',
  prometheus: 'SIGHUP',
} as const;

/** The `STOPSIGNAL` of official images, where it is neither SIGTERM nor SIGINT. */
const STOP_SIGNALS: readonly (readonly [RegExp, NodeJS.Signals])[] = [
  [/^(?:nginx|nginx-debug|openresty|php-fpm[\d.]*)$/, 'SIGQUIT'],
  [/^(?:httpd|apache2)(?:-foreground)?$/, 'SIGWINCH'],
  [/^haproxy$/, 'SIGUSR1'],
];

/** The entrypoint script of an image replaces itself with the command that follows it. */
export const programNameOf = (command: readonly string[] = []): string | undefined =>
  command.map((word) => basename(word)).find((name) => !name.includes('entrypoint'));

/** The signals that begin a graceful shutdown, instead of being forwarded. */
export function stopSignalsOf(
  command: readonly string[] | undefined,
  stopSignal: NodeJS.Signals | undefined,
): NodeJS.Signals[] {
  const name = programNameOf(command) ?? '';
  const ofImage = STOP_SIGNALS.flatMap(([pattern, signal]) => (pattern.test(name) ? signal : []));
  const isCatchable = stopSignal !== undefined && stopSignal !== 'SIGKILL' && stopSignal !== 'SIGSTOP';
  return ['SIGTERM', 'SIGINT', ...ofImage, ...(isCatchable ? [stopSignal] : [])];
}

/** Searches the whole command, because gunicorn often runs behind another one, such as `python -m` or `poetry run`. */
export const runsGunicorn = ({ command = [], confirm }: Pick<RunOptions, 'command' | 'confirm'>): boolean =>
  confirm?.kind === 'gunicorn' || /(?:^|[\s/])gunicorn(?:\s|$)/.test(command.join(' '));

/** gunicorn stops its old workers before the new ones have loaded the application, so it answers nothing during a reload. */
export const isStalledByReload = (options: Pick<RunOptions, 'command' | 'confirm' | 'reload'>): boolean =>
  options.confirm?.kind === 'gunicorn' || (runsGunicorn(options) && options.reload.kind === 'signal');

/** Returns the address of Spring's actuator if the reload is its refresh, also by way of a command such as `curl`. */
export function actuatorOf(reload: RunOptions['reload']): string | undefined {
  const words = reload.kind === 'http' ? [reload.url] : reload.kind === 'command' ? reload.command : [];
  return /([^\s'"]*\/actuator)\/refresh(?![\w-])/.exec(words.join(' '))?.[1];
}
