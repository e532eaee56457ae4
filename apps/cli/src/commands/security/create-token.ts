import { type Command, Option } from '@commander-js/extra-typings';
import { subjectOf } from '@corral/net';
import { hashToken, makeToken } from '@corral/platform/internal';
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { CommandFailedError, UsageError } from '../../command.js';
import { notes } from '../../command-line/help-text.js';
import { lifetimeMs } from '../../command-line/parsers.js';
import { outputOption, show } from '../../output/output-option.js';

const DESCRIPTION = `Print an entry for the token file of a platform, and to standard error the token
itself, which is not stored. The entry belongs under "tokens:", so keep that list last
if you append it. Platforms reload the file when it changes.
To store a token in the cluster instead, use "corral token issue".`;

/** `corral token create NAME` */
export function defineCreate(command: Command): unknown {
  const roles = new Set<string>();
  command.on('option:role', (role: string) => roles.add(role));
  return command
    .description(DESCRIPTION)
    .argument('<name>', 'who uses the token; the audit log has it')
    .addOption(
      new Option('--role <role>', 'what it permits').choices(['viewer', 'reader', 'writer', 'admin']).default('reader'),
    )
    .option('--namespace <name>', 'allowed configuration namespace; * for all; repeatable', repeated)
    .option('--services <prefix>', 'allowed services, by name prefix; * for all; repeatable', repeated)
    .option('--locks <prefix>', 'allowed locks, semaphores and elections, by prefix; repeatable', repeated)
    .option('--failover <prefix>', 'allowed failover groups, by prefix; repeatable', repeated)
    .option('--sharding <prefix>', 'allowed shard groups, by prefix; repeatable', repeated)
    .option('--expires-in <duration>', 'lifetime, such as 12h or 30d; by default unlimited', lifetimeMs)
    .option('--certificate <file>', 'the client has this certificate instead of a token')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral token create ann --role writer --services shop-'] }))
    .action(async (name, { certificate, expiresIn, output, role, ...on }) => {
      if (Object.keys(on).length === 0) {
        const parts = '--namespace, --services, --locks, --failover or --sharding';
        throw new UsageError(`say what the token is for: ${parts}; * for all`);
      }
      const grants = scopesOf(on).map((scope) => ({ role, ...scope }));
      if (roles.size > 1 && grants.length > 1)
        throw new UsageError('one --role applies to all scopes; for several roles, edit the grants in the token file');
      const secret = makeToken();
      const sha256 = certificate === undefined ? hashToken(secret).toString('hex') : undefined;
      const x509 = certificate === undefined ? undefined : subjectIn(certificate);
      const expires = expiresIn === undefined ? undefined : new Date(Date.now() + expiresIn).toISOString();
      await show({ output }, { entry: { name, sha256, x509, expires, grants }, token: sha256 && secret }, () => [
        `  - name: ${JSON.stringify(name)}`,
        sha256 === undefined ? `    x509: ${JSON.stringify(x509)}` : `    sha256: ${sha256}`,
        ...(expires === undefined ? [] : [`    expires: ${expires}`]),
        `    grants: ${JSON.stringify(grants)}`,
      ]);
      if (output === 'table' && sha256 !== undefined) console.error(secret);
    });
}

const repeated = (text: string, before: readonly string[] = []): readonly string[] => [...before, text];

/** A grant holds one value of each option, so the nth values form the nth grant. */
function scopesOf(options: Readonly<Record<string, readonly string[]>>): Record<string, string>[] {
  const scopes: Record<string, string>[] = [];
  for (const [part, values] of Object.entries(options)) {
    for (const [at, value] of values.entries()) scopes[at] = { ...scopes[at], [part]: value };
  }
  return scopes;
}

function subjectIn(file: string): string {
  try {
    return subjectOf(new X509Certificate(readFileSync(file)).raw);
  } catch (cause) {
    throw new CommandFailedError(`${file} is not a certificate; allowed: PEM or DER`, { cause });
  }
}
