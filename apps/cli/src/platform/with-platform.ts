import { ProblemError } from '@corral/api';
import { remoteProblem } from '@corral/api/internal';
import { InvalidOptionError } from '@corral/client';
import {
  InvalidPlatformOptionError,
  PlatformClient,
  PlatformProblemError,
  PlatformUnreachableError,
  tokenFromFile,
} from '@corral/platform-client';
import { credentialsOf, tlsFromFiles } from '@corral/sdk/internal';
import { CommandFailedError, UsageError } from '../command.js';
import { hostOf } from '../host/system-host.js';
import type { PlatformOptions } from './platform-options.js';
import { variablesOf } from '../ensemble/connection-options.js';

const OPTION_NAMES: Readonly<Record<string, string>> = {
  urls: '--url or CORRAL_URL',
  token: 'the token of --token-file or CORRAL_TOKEN',
};

/** Runs with a client of the platforms, and closes it. Its errors become a `CommandFailedError` or a `UsageError`. */
export async function withPlatform<T>(
  urls: readonly string[],
  options: PlatformOptions & { readonly startsAtRandom?: boolean },
  run: (platform: PlatformClient) => Promise<T>,
): Promise<T> {
  const token = tokenOf(options);
  const { clock: timers, createConnection, random } = hostOf(options);
  let platform: PlatformClient | undefined;
  try {
    platform = new PlatformClient({
      urls,
      startsAtRandom: options.startsAtRandom,
      token,
      tls: tlsFromFiles(credentialsOf(options, variablesOf(options))),
      acceptStale: options.readOnly,
      createConnection,
      random,
      timers,
    });
    return await run(platform);
  } catch (error) {
    if (error instanceof InvalidPlatformOptionError) {
      throw new UsageError(`${OPTION_NAMES[error.option] ?? error.option} ${error.reason}`);
    }
    if (error instanceof InvalidOptionError && platform === undefined)
      throw new UsageError(error.message, { cause: error });
    const problem = error instanceof ProblemError ? error : remoteProblem(error);
    if (problem === undefined) throw error;
    const message = await explainOlderPlatform(problem.cause);
    throw new CommandFailedError(message ?? inWords(problem, token !== undefined, options.chosenContext?.name), {
      cause: problem,
    });
  } finally {
    platform?.close();
    if (platform?.hasAcceptedStale === true) {
      console.error('corral: the platform cannot reach the ensemble; this is its last known state, which may be stale');
    }
  }
}

/** Returns the token. For a token file it returns a function, so that a replaced file takes effect. */
export function tokenOf(options: PlatformOptions): string | (() => string) | undefined {
  const { token, tokenFile } = credentialsOf({ tokenFile: options.tokenFile }, variablesOf(options));
  if (tokenFile === undefined) return token;
  try {
    return tokenFromFile(tokenFile);
  } catch (error) {
    const { option, reason } = error as InvalidPlatformOptionError;
    if (option === 'token') throw new UsageError(`${OPTION_NAMES[option]} ${reason}`);
    // The message omits the file name, in case the user has passed the token itself by mistake.
    const source = options.tokenFile === undefined ? 'CORRAL_TOKEN_FILE' : '--token-file';
    throw new CommandFailedError(`failed to read the file of ${source}; it must be a text file with the token`);
  }
}

/**
 * A platform of the previous release serves most commands, but lacks the routes and fields that are new. It reports those as a mistake in
 * the request, which the user cannot correct.
 */
async function explainOlderPlatform(cause: unknown): Promise<string | undefined> {
  if (!(cause instanceof PlatformProblemError) || cause.version === undefined) return undefined;
  const { errors, reason, status } = cause.problem;
  const field = errors?.find(({ message }) => message.startsWith('does not exist'))?.field;
  if (reason !== 'no-route' && status !== 405 && field === undefined) return undefined;
  // A command sends this field with every file, so the user has not asked for it.
  if (errors?.some((each) => each.field === 'take' && each.message.startsWith('does not exist')) === true)
    return `the platform at ${cause.url} runs Corral ${cause.version}, which does not know files by their names, so nothing was released; upgrade its hosts first, or use the CLI that they have`;
  const { CORRAL_VERSION } = await import('@corral/coordinator');
  if (minorOf(cause.version).localeCompare(minorOf(CORRAL_VERSION), 'en', { numeric: true }) >= 0) return undefined;
  const lacked = field === undefined ? 'this command' : `the field ${field}`;
  return `the platform at ${cause.url} runs Corral ${cause.version}, which lacks ${lacked}; install ${CORRAL_VERSION} on its hosts first, or use the CLI of ${cause.version}`;
}

const minorOf = (version: string): string => version.split('.', 2).join('.');

function inWords(
  { cause, extras, kind, message }: ProblemError,
  hasToken: boolean,
  context: string | undefined,
): string {
  const orContext = context === undefined ? '' : `, or correct the context ${context}`;
  if (cause instanceof PlatformProblemError && kind === 'unauthenticated') {
    return hasToken
      ? `${cause.url} rejected the token: ${message}; check CORRAL_TOKEN or --token-file${orContext}`
      : `${cause.url} requires a token; set CORRAL_TOKEN, or use --token-file${orContext}`;
  }
  if (extras.members?.reason === 'stale') return `${message}; --read-only accepts that`;
  if (!(cause instanceof PlatformUnreachableError)) return message;
  return `${message}; ${cause.isUntrusted ? 'check the URL, and give the certificate of its CA with --ca-file or CORRAL_CA_FILE' : 'check --url or CORRAL_URL'}${orContext}`;
}
