/** Parsers for the values of single flags. Each throws a `UsageError` that says what is allowed. */
import type { FileFormat, FileSpec, MaxUnavailable, Reload, UpstreamSpec } from '@corral/run';
import { constants } from 'node:os';
import { UsageError } from '../../command.js';
import type { RunFlags } from './run-flags.js';
import { splitWords } from '../../shell/split-words.js';

const FORMATS: ReadonlyMap<string, FileFormat> = new Map([
  ['json', 'json'],
  ['yaml', 'yaml'],
  ['yml', 'yaml'],
  ['properties', 'properties'],
  ['dotenv', 'dotenv'],
  ['env', 'dotenv'],
  ['dotenv-shell', 'dotenv-shell'],
  ['dotenv-node', 'dotenv-node'],
  ['dotenv-python', 'dotenv-python'],
]);

/** The words of a command. It runs without a shell, so shell syntax would silently become arguments. */
export function commandOf(flag: string, text: string): string[] {
  const words = splitWords(text);
  if (words.length === 0) throw new UsageError(`${flag} must not be empty`);
  const [syntax] = /[|&;<>`$]/.exec(text.replaceAll(/\\.|"(?:[^"\\]|\\.)*"|'[^']*'/g, '')) ?? [];
  if (syntax === undefined) return words;
  throw new UsageError(`${flag} runs without a shell, so "${syntax}" has no effect; quote it, or use sh -c '…'`);
}

export function signalOf(flag: string, text: string): NodeJS.Signals {
  const name = text.toUpperCase().replace(/^(?!SIG)/, 'SIG');
  if (Object.hasOwn(constants.signals, name)) return name as NodeJS.Signals;
  throw new UsageError(`${flag} must name a signal, such as SIGHUP, not ${JSON.stringify(text)}`);
}

export function urlOf(flag: string, text: string): string {
  if (URL.canParse(text)) return text;
  throw new UsageError(`${flag} is not a valid URL`);
}

export const isUrl = (text: string): boolean => /^https?:\/\//.test(text);

export function reloadOf(text: string): Reload {
  if (text === 'restart' || text === 'none') return { kind: text };
  if (/^(?:[A-Z\d]+|sig[a-z\d]+)$/.test(text)) return { kind: 'signal', signal: signalOf('--reload', text) };
  if (isUrl(text)) return { kind: 'http', url: urlOf('--reload', text) };
  return { kind: 'command', command: commandOf('--reload', text) };
}

export function fileOf(text: string): FileSpec {
  const [, prefix = '', rest = ''] = /^((?:dotenv-)?\w+):(.+)$/.exec(text) ?? [];
  const named = FORMATS.get(prefix);
  if (named !== undefined) return { format: named, path: rest };
  const format = prefix === '' ? FORMATS.get(/\.(\w+)$/.exec(text)?.[1]?.toLowerCase() ?? '') : undefined;
  if (format !== undefined) return { format, path: text };
  throw new UsageError(
    `--file ${text}: end it with .json, .yaml, .properties or .env, or name the format, as in json:PATH`,
  );
}

export function templateOf(text: string): FileSpec {
  const [, template, path] = /^([^:]+):(.+)$/.exec(text) ?? [];
  if (template !== undefined && path !== undefined) return { template, path };
  throw new UsageError(
    `--template must be SOURCE:PATH, such as nginx.conf.tpl:nginx.conf, not ${JSON.stringify(text)}`,
  );
}

export function pairsOf(flag: string, texts: readonly string[] = []): Record<string, string> {
  return Object.fromEntries(
    texts.map((text) => {
      const [, key, value = ''] = /^([^=]+)=(.*)$/s.exec(text) ?? [];
      if (key === undefined) throw new UsageError(`${flag} must be KEY=VALUE, not ${JSON.stringify(text)}`);
      return [key, value];
    }),
  );
}

export function modeOf(text: string): number {
  if (/^0?[4-7][0-7]{2}$/.test(text)) return Number.parseInt(text, 8);
  throw new UsageError(`--file-mode must be three octal digits that let the owner read, such as 640, not ${text}`);
}

export function maxUnavailableOf(text: string): MaxUnavailable {
  if (/^(?:100|[1-9]\d?)%$/.test(text)) return { percent: Number.parseInt(text, 10) };
  if (/^[1-9]\d{0,5}$/.test(text)) return { count: Number(text) };
  throw new UsageError(
    `--max-unavailable must be a count from 1 to 999999, or a percentage from 1% to 100%, not ${JSON.stringify(text)}`,
  );
}

export function patternOf(text: string): RegExp {
  try {
    return new RegExp(text);
  } catch (error) {
    throw new UsageError(`--error-pattern: ${(error as Error).message}`);
  }
}

/** Reads the values of `--upstream`. The form `PORT=TARGET` is for Envoy, and is left out. */
export function upstreamsOf({ mesh, port: ownPort, upstream = [] }: RunFlags): UpstreamSpec[] {
  const ports = new Set([ownPort]);
  return upstream
    .filter((text) => !(mesh && text.includes('=')))
    .map((text) => {
      const [, name, active, portName, digits] =
        /^([a-z\d][\w.-]*?)(\.active)?(?:\/([\w-]+))?:(\d+)$/i.exec(text) ?? [];
      const port = Number(digits);
      if (
        name === undefined ||
        port < 1 ||
        port > 65_535 ||
        (active && (name !== name.toLowerCase() || (portName ?? 'https') !== 'https'))
      ) {
        const forms = 'SERVICE:PORT, SERVICE/PORTNAME:PORT or GROUP.active[/https]:PORT with a GROUP in lower case';
        throw new UsageError(
          text.includes('=')
            ? `--upstream requires --mesh for the form PORT=TARGET; without it, write ${forms}`
            : `--upstream must be ${forms}, not ${JSON.stringify(text)}`,
        );
      }
      if (ports.has(port)) throw new UsageError(`${port} is used twice among --port and --upstream`);
      ports.add(port);
      return { name, isActive: active !== undefined, portName, port };
    });
}
