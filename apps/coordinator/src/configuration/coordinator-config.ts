import type { ConfigurationProblem } from '@corral/primitives';
import { resolve } from 'node:path';
import type { AuthenticationSettings } from './authentication-settings.js';
import type { CoordinatorSettings } from './coordinator-settings.js';
import type { EnsembleConfig } from './ensemble-config.js';
import { adminTlsProblems, clientTlsProblems, quorumTlsProblems } from './tls-problems.js';

/** The configuration that a member runs with: complete, validated, frozen. */
export interface CoordinatorConfig extends Readonly<Omit<CoordinatorSettings, ResolvedProperty>> {
  /** The file that the configuration was read from, or `undefined` if it consists of the defaults. */
  readonly file: string | undefined;
  /** The absolute path of the data directory. */
  readonly dataDirectory: string;
  /** The absolute path of the log directory, which is the data directory unless the file names another. */
  readonly logDirectory: string;
  readonly clientAddress: string;
  /** If this is false, a server whose admin port is taken starts without admin pages. */
  readonly adminRequired: boolean;
  readonly sessionTimeoutMsMin: number;
  readonly sessionTimeoutMsMax: number;
  /** The four-letter words that are allowed by name. If the configuration has `*`, `fourLetterWordsAll` allows every word. */
  readonly fourLetterWords: ReadonlySet<string>;
  readonly fourLetterWordsAll: boolean;
  /** The member's ensemble, or `undefined` for a standalone member. */
  readonly ensemble: EnsembleConfig | undefined;
}

type ResolvedProperty =
  | 'dataDirectory'
  | 'logDirectory'
  | 'clientAddress'
  | 'sessionTimeoutMsMin'
  | 'sessionTimeoutMsMax'
  | 'fourLetterWords'
  | 'serverId'
  | 'peerType'
  | 'electionAlgorithm';

const DEFAULT_DATA_DIRECTORY = './data';
/** Clients need not authenticate, so only those on this machine can connect until the operator says otherwise. */
const DEFAULT_CLIENT_ADDRESS = '127.0.0.1';
const DEFAULT_TIMEOUT_TICKS_MIN = 2;
const DEFAULT_TIMEOUT_TICKS_MAX = 20;

/** What the settings alone do not tell. */
export interface ConfigOrigin {
  readonly file: string | undefined;
  readonly ensemble?: EnsembleConfig | undefined;
  readonly adminRequired?: boolean;
}

/** Works out what depends on other settings. */
export function coordinatorConfigOf(
  settings: CoordinatorSettings,
  { file, ensemble, adminRequired = true }: ConfigOrigin,
): CoordinatorConfig {
  const dataDirectory = resolve(settings.dataDirectory ?? DEFAULT_DATA_DIRECTORY);
  const { sessionTimeoutMsMin, sessionTimeoutMsMax, tickMs, fourLetterWords } = settings;
  const { serverId: _serverId, peerType: _peerType, electionAlgorithm: _electionAlgorithm, ...others } = settings;
  return Object.freeze({
    ...others,
    file,
    dataDirectory,
    logDirectory: settings.logDirectory === undefined ? dataDirectory : resolve(settings.logDirectory),
    adminRequired,
    clientAddress: settings.clientAddress ?? DEFAULT_CLIENT_ADDRESS,
    sessionTimeoutMsMin: sessionTimeoutMsMin === -1 ? tickMs * DEFAULT_TIMEOUT_TICKS_MIN : sessionTimeoutMsMin,
    sessionTimeoutMsMax: sessionTimeoutMsMax === -1 ? tickMs * DEFAULT_TIMEOUT_TICKS_MAX : sessionTimeoutMsMax,
    fourLetterWords: new Set([...fourLetterWords, 'srvr', ...(settings.readOnlyModeEnabled ? ['isro'] : [])]),
    fourLetterWordsAll: fourLetterWords.includes('*'),
    ensemble,
  });
}

/** What is wrong with settings that are each allowed. */
export function problemsAmong(config: CoordinatorConfig): ConfigurationProblem[] {
  const problems: ConfigurationProblem[] = [];
  const { sessionTimeoutMsMin, sessionTimeoutMsMax } = config;
  if (sessionTimeoutMsMin > sessionTimeoutMsMax) {
    problems.push({
      key: 'minSessionTimeout (sessions.timeoutMsMin)',
      line: undefined,
      sentence: `is ${sessionTimeoutMsMin} ms; allowed: at most the longest session timeout, ${sessionTimeoutMsMax} ms`,
    });
  }
  problems.push(...clientTlsProblems(config), ...(config.ensemble === undefined ? [] : quorumTlsProblems(config)));
  problems.push(...authenticationProblems(config), ...adminTlsProblems(config));
  if (config.adminEnabled && config.adminRequired && config.adminPort === config.clientPort && config.adminPort !== 0) {
    problems.push({
      key: 'admin.serverPort (admin.port)',
      line: undefined,
      sentence: `is ${config.adminPort}; allowed: another port than the clients' one`,
    });
  }
  return problems;
}

type Settings = Pick<
  AuthenticationSettings,
  | 'authenticationRequired'
  | 'authenticationSchemes'
  | 'coreTokenFile'
  | 'kerberosKeytabFile'
  | 'saslRequired'
  | 'saslUsersFile'
>;

/** Settings that would refuse every client. */
function authenticationProblems(settings: Settings): ConfigurationProblem[] {
  const { authenticationRequired, authenticationSchemes, coreTokenFile, saslRequired } = settings;
  const isSaslServed = settings.saslUsersFile !== undefined || settings.kerberosKeytabFile !== undefined;
  const problems: ConfigurationProblem[] = [];
  const add = (key: string, sentence: string): void => void problems.push({ key, line: undefined, sentence });
  const schemes = [...(authenticationRequired ? authenticationSchemes : []), ...(saslRequired ? ['sasl'] : [])];
  if (authenticationRequired && authenticationSchemes.length === 0) {
    add('enforce.auth.schemes (security.authenticationSchemes)', 'is missing; allowed: the schemes, such as sasl');
  }
  if (schemes.includes('sasl') && !isSaslServed) {
    add(
      'java.security.auth.login.config (security.saslUsersFile)',
      'is missing; allowed: a file with the users of SASL, or a keytab (security.kerberosKeytabFile)',
    );
  }
  if (schemes.includes('token') && coreTokenFile === undefined) {
    add('corral.tokenFile (security.tokenFile)', "is missing; allowed: the platform's token file");
  }
  return problems;
}
