import { sendFourLetterWord } from '@corral/net';
import { get as httpGet, type IncomingMessage } from 'node:http';
import { get as httpsGet } from 'node:https';
import { text as textOf } from 'node:stream/consumers';
import type { ConnectionOptions } from 'node:tls';
import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { Exit, UsageError } from '../../command.js';
import { outputOption, show } from '../../output/output-option.js';
import { settingsFileOf } from '../../start/program.js';

const PLACE_DEFAULT = '127.0.0.1:8180';
const PATH_DEFAULT = '/health/ready';
const LIVE_PATH = '/health/live';
/** Shorter than the timeouts of health checks. */
const ANSWER_MS_MAX = 3_000;

const CONFIGURATION_FILE = /\.(cfg|ya?ml)$/i;

const DESCRIPTION = `Check if servers and platforms are ready, for health checks without curl. The
default is ${PLACE_DEFAULT}, the admin port of a server; platforms have port 8181. The default path
is ${PATH_DEFAULT}. With https://, connects with TLS without verifying the server, and presents
CORRAL_CERT_FILE.`;

/** `corral health [HOST:PORT[/PATH]|FILE]...` */
export const health: DefineCommand = (command) =>
  command
    .description(DESCRIPTION)
    .argument(
      '[places...]',
      'HOST:PORT or HOST:PORT/PATH; or a zoo.cfg or corral.yaml, for the local server that uses it',
    )
    .addOption(outputOption())
    .addHelpText(
      'after',
      notes({
        examples: ['corral health', 'corral health 127.0.0.1:8180 127.0.0.1:8181', 'corral health zoo.cfg'],
        exitCodes: { 0: 'all are ready', 1: 'some are not ready' },
      }),
    )
    .action(async (given, options) => {
      const places = given.length === 0 ? [PLACE_DEFAULT] : given;
      const questions = places
        .map(settingsFileOf)
        .map((place) => (CONFIGURATION_FILE.test(place) ? place : urlOf(place)));
      const answers = await Promise.all(
        questions.map((question) => (typeof question === 'string' ? askServerOf(question) : ask(question))),
      );
      const results = answers.map((answer, i) => ({ place: places[i], ...answer }));
      await show(options, results, () => results.map(({ place, verdict }) => `${place}: ${verdict}`));
      if (!answers.every(({ isReady }) => isReady)) throw new Exit();
    });

interface Answer {
  readonly isReady: boolean;
  /** `ready`, or the reason why not. */
  readonly verdict: string;
}

function urlOf(place: string): URL {
  const [, scheme = 'http://', host, path] =
    /^(https?:\/\/)?((?:\[[\da-fA-F:.]+\]|[^\s:/@[\]]+):\d{1,5})(\/\S*)?$/.exec(place) ?? [];
  if (host === undefined || !URL.canParse(`${scheme}${host}`)) {
    throw new UsageError(`a place is HOST:PORT, [IPV6]:PORT or either with a path, not ${JSON.stringify(place)}`);
  }
  return new URL(path ?? PATH_DEFAULT, `${scheme}${host}`);
}

/** Without an admin port, asks at the client port. */
async function askServerOf(file: string): Promise<Answer> {
  const { loadConfiguration, localAdminPort, localClientPort, placeOf } = await import('@corral/coordinator');
  const { config } = await loadConfiguration(file);
  if (config.adminEnabled) {
    const admin = localAdminPort(config);
    const place = placeOf(admin.host, admin.port);
    return ask(urlOf(admin.tls === undefined ? place : `https://${place}`), admin.tls);
  }
  const { host, port, tls } = localClientPort(config);
  const reply = await sendFourLetterWord(host, port, 'srvr', tls);
  if (reply.kind === 'silent') return { isReady: false, verdict: `silent (${reply.reason})` };
  const isReady = /^Mode: /m.test(reply.text);
  return { isReady, verdict: isReady ? 'ready' : `not ready: ${reply.text.trim()}` };
}

async function ask(url: URL, tls?: ConnectionOptions): Promise<Answer> {
  try {
    const { status = 0, text } = await (url.protocol === 'https:' ? getByTls(url, tls) : get(url));
    const isOk = status >= 200 && status < 300;
    if (isOk) return { isReady: true, verdict: 'ready' };
    return { isReady: false, verdict: `not ready: ${reasonIn(text) ?? `HTTP ${status}`}` };
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    // A process that rejects the certificate runs. A restart would not help when that has expired.
    if (url.pathname === LIVE_PATH && (code === 'ECONNRESET' || code?.startsWith('ERR_SSL_') === true))
      return { isReady: true, verdict: `alive (${code})` };
    return { isReady: false, verdict: `silent (${code ?? message})` };
  }
}

interface HttpAnswer {
  readonly status: number | undefined;
  readonly text: string;
}

async function getByTls(url: URL, tls: ConnectionOptions | undefined): Promise<HttpAnswer> {
  // Most checks do without the client, and they run every few seconds.
  const { connectOptionsFromEnvironment } = await import('@corral/client');
  return get(url, { ...(tls ?? connectOptionsFromEnvironment().tls?.()), rejectUnauthorized: false });
}

function get(url: URL, tls?: ConnectionOptions): Promise<HttpAnswer> {
  return new Promise((resolve, reject) => {
    const read = (response: IncomingMessage): void => {
      textOf(response).then((text) => resolve({ status: response.statusCode, text }), reject);
    };
    const request = tls === undefined ? httpGet(url, read) : httpsGet(url, tls, read);
    const timer = setTimeout(
      () => request.destroy(new Error(`no answer in ${String(ANSWER_MS_MAX)} ms`)),
      ANSWER_MS_MAX,
    );
    request.once('error', reject).once('close', () => clearTimeout(timer));
  });
}

/** The `reason` of a server, or the `detail` of a platform's problem document. */
function reasonIn(text: string): string | undefined {
  try {
    const { reason, detail } = JSON.parse(text) as { reason?: unknown; detail?: unknown };
    return [reason, detail].find((each): each is string => typeof each === 'string');
  } catch {
    return undefined;
  }
}
