import type { Command } from '@commander-js/extra-typings';
import type { IssuedCertificate } from '@corral/identity';
import type { PlatformClient, Schemas } from '@corral/platform-client';
import { notes } from '../../command-line/command-table.js';
import { UsageError } from '../../command.js';
import { untilStopped } from '../../ensemble/until-stopped.js';
import { hostOf } from '../../host/system-host.js';
import { outputOption, show } from '../../output/output-option.js';
import { type PlatformOptions, platformUrlsOf, viaPlatform } from '../../platform/platform-options.js';
import { tableOf } from '../../print-lines.js';
import { readTextFile } from '../../read-text-file.js';

const DEFAULT_URL = 'http://127.0.0.1:8181';

const CERTIFICATE = `Write a service's SPIFFE certificate (cert.pem), a new private key (key.pem) and the
trusted roots (ca.pem) into a directory. Requires the writer role on the service.`;

const ROTATE = `Rotate to a new built-in root, or to your own intermediate. A new root is trusted at once,
and signs after one certificate lifetime. Requires the admin role on everything.`;

/** `corral mesh certificate` and `corral mesh ca status|bundle|rotate` */
export function defineIdentityCommands(group: Command): void {
  defineCertificate(group);
  const ca = group.command('ca').summary('manage the certificate authority').helpCommand(false);
  viaPlatform(ca.command('status'))
    .summary('show the authorities and their expiry')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral mesh ca status'] }))
    .action(async (options) => {
      const status = await withIdentity(options, (platform) => platform.request('get', '/v1/identity', {}));
      await show(options, status, () => statusLines(status));
    });
  viaPlatform(ca.command('bundle'))
    .summary('print the trusted roots')
    .addHelpText('after', notes({ examples: ['corral mesh ca bundle'] }))
    .action(async (options) => {
      const { bundle } = await withIdentity(options, (platform) => platform.request('get', '/v1/identity/bundle', {}));
      process.stdout.write(bundle);
    });
  defineRotate(ca);
}

function defineCertificate(group: Command): void {
  viaPlatform(group.command('certificate'))
    .summary("write a service's certificate to files")
    .description(CERTIFICATE)
    .argument('<service>', 'the service that the certificate identifies')
    .argument('<directory>', 'created if it is missing')
    .option('--watch', 'keep running, and renew the files')
    .addHelpText('after', notes({ examples: ['corral mesh certificate shop identity'] }))
    .action(async (service, directory, options) => {
      const { CertificateRenewer } = await import('../../mesh/certificate-renewer.js');
      const renewed = ({ expiresAtMs, spiffeId }: IssuedCertificate): void =>
        void process.stdout.write(`${spiffeId} is valid until ${timeOf(expiresAtMs)}\n`);
      const failed = (reason: string): void => console.error(`corral: warning: failed to renew; retrying: ${reason}`);
      await withIdentity(options, async (platform) => {
        const renewer = new CertificateRenewer(platform, hostOf(options), service, directory);
        renewed(await renewer.renew());
        if (options.watch)
          await untilStopped(hostOf(options), (signal) => renewer.keepRenewing(signal, { renewed, failed }));
      });
    });
}

function defineRotate(ca: Command): void {
  viaPlatform(ca.command('rotate'))
    .summary('replace the signing authority')
    .description(ROTATE)
    .option('--certificate <file>', 'your intermediate, followed by its issuers up to the root')
    .option('--key <file>', 'the private key of the intermediate')
    .option('--built-in', 'return from an intermediate to a built-in root')
    .option('--force', 'distrust all earlier authorities at once; connections fail until renewal')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral mesh ca rotate'] }))
    .action(async (options) => {
      const { builtIn, certificate, force, key } = options;
      if ((certificate === undefined) !== (key === undefined))
        throw new UsageError('give both --certificate and --key');
      if (builtIn && certificate !== undefined) throw new UsageError('use either --built-in or --certificate');
      const body = {
        ...(certificate !== undefined && { certificate: readTextFile(certificate) }),
        ...(key !== undefined && { key: readTextFile(key) }),
        ...(builtIn && { builtIn }),
        ...(force && { force }),
      };
      const status = await withIdentity(options, (platform) =>
        platform.request('post', '/v1/identity/rotate', { body }),
      );
      await show(options, status, () => statusLines(status));
    });
}

/** Only platforms have the CA's key, so these commands never use the ensemble. */
async function withIdentity<T>(options: PlatformOptions, run: (platform: PlatformClient) => Promise<T>): Promise<T> {
  if (options.server !== undefined) throw new UsageError('certificates come from a platform: use --url, not --server');
  const { withPlatform } = await import('../../platform/with-platform.js');
  return withPlatform(platformUrlsOf(options) ?? [DEFAULT_URL], options, run);
}

function statusLines(status: Schemas['IdentityStatus']): string[] {
  const { authorities, certificateLifetimeMs, enabled, problem, trustDomain } = status;
  if (!enabled) return ['identities are disabled; set platform.identity.enabled'];
  const rows = authorities.map(({ expiresAtMs, signsFromMs, state, subject, trustedUntilMs }) => [
    ...[state, subject, timeOf(expiresAtMs), timeOf(signsFromMs)],
    trustedUntilMs === undefined ? '-' : timeOf(trustedUntilMs),
  ]);
  return [
    `trust domain ${trustDomain}; certificates are valid for ${certificateLifetimeMs / 1000} s`,
    ...tableOf([['STATE', 'SUBJECT', 'EXPIRES', 'SIGNS FROM', 'TRUSTED UNTIL'], ...rows]),
    ...(problem === undefined ? [] : [`problem: ${problem}`]),
  ];
}

const timeOf = (timeMs: number): string => new Date(timeMs).toISOString().replace(/\.\d+Z$/, 'Z');
