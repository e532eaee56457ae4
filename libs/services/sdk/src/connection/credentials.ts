/** Chooses the credentials for platforms. A command needs only this rule, so the file imports no code. */
import type { PlatformOptions } from '../corral-options.js';

export type Credentials = Omit<PlatformOptions, 'url'>;
export type Environment = Readonly<Record<string, string | undefined>>;

/** `CORRAL_TOKEN` takes precedence over `CORRAL_TOKEN_FILE`, so that an operator can use another token for one command in a pod. */
export function credentialsOf(given: Credentials, environment: Environment): Credentials {
  const token = given.tokenFile === undefined ? (given.token ?? valueOf(environment, 'CORRAL_TOKEN')) : undefined;
  return {
    token,
    tokenFile: token === undefined ? (given.tokenFile ?? valueOf(environment, 'CORRAL_TOKEN_FILE')) : undefined,
    caFile: given.caFile ?? valueOf(environment, 'CORRAL_CA_FILE'),
    certFile: given.certFile ?? valueOf(environment, 'CORRAL_CERT_FILE'),
  };
}

export const valueOf = (environment: Environment, name: string): string | undefined =>
  environment[name]?.trim() || undefined;
