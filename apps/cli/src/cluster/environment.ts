import { join } from 'node:path';
import type { DigestIdentity } from '../acls/make-identity.js';
import { connectStringOf } from './cluster.js';

/** Returns the variables with which a program connects to the members, given the directory that has its certificates. */
export function directVariables(
  directory: string,
  hosts: readonly string[],
  { credentials }: DigestIdentity,
): Record<string, string> {
  return {
    CORRAL_SERVER: connectStringOf(hosts),
    CORRAL_CA_FILE: join(directory, 'ca.pem'),
    CORRAL_CERT_FILE: join(directory, 'tls.pem'),
    CORRAL_AUTH: credentials,
  };
}

/** Formats variables for a shell and for systemd's `EnvironmentFile`. */
export function environmentFile(variables: Readonly<Record<string, string>>): string {
  const lines = Object.entries(variables).map(([name, value]) => `${name}='${value.replaceAll("'", `'\\''`)}'\n`);
  return `# Load these variables with: set -a; . FILE; set +a\n${lines.join('')}`;
}
