import { decodeText, errorCodeOf } from '@corral/primitives';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { CommandFailedError } from '../../command.js';
import { outputOption, show } from '../../output/output-option.js';

/** `corral certificate NAME --ca DIR` */
export const certificate: DefineCommand = (command) =>
  command
    .description(
      'Print a new certificate and its private key, for one more service or to renew one. Servers load a changed file without a restart.',
    )
    .argument('<name>', 'the program that proves its identity with it')
    .requiredOption('--ca <dir>', 'the directory ca/ that "corral init --production" has written')
    .option('--hosts <hosts>', 'comma-separated host names; required for members and platforms')
    .addOption(outputOption())
    .addHelpText(
      'after',
      notes({
        examples: [
          'corral certificate billing --ca shop/ca',
          'corral certificate member-1 --ca shop/ca --hosts zk1.shop,127.0.0.1',
        ],
      }),
    )
    .action(async (name, { ca, hosts, ...options }) => {
      const credentials = { cert: read(join(ca, 'ca.pem')), key: read(join(ca, 'ca.key')) };
      const { CertificateAuthority, InvalidAuthorityError } = await import('../../production/certificate-authority.js');
      try {
        const { cert, key } = await new CertificateAuthority(credentials).issue(name, hosts?.split(',') ?? []);
        await show(options, { cert, key }, () => [(cert + key).trimEnd()]);
      } catch (error) {
        if (!(error instanceof InvalidAuthorityError)) throw error;
        throw new CommandFailedError(`cannot sign with ca.pem and ca.key in ${ca}: ${error.message}`, { cause: error });
      }
    });

function read(file: string): string {
  try {
    return decodeText(readFileSync(file), file);
  } catch (error) {
    const reason = `${file}: ${errorCodeOf(error) ?? String(error)}`;
    throw new CommandFailedError(`${reason}; --ca takes the directory ca/ of "corral init --production"`, {
      cause: error,
    });
  }
}
