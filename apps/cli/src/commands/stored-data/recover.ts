import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { outputOption } from '../../output/output-option.js';

const DESCRIPTION = `Go on with one member after the loss of the quorum. Run it on the machine of a stopped
member. Without --confirm, prints how far the member got and what would be done, and
changes nothing. Writes that only the lost members had are lost. The member continues
in a new epoch and without sessions, so that fencing tokens do not repeat.`;

/** `corral recover FILE` */
export const recover: DefineCommand = (command) =>
  command
    .description(DESCRIPTION)
    .argument('<file>', 'the zoo.cfg or corral.yaml of the member')
    .option('--confirm <zxid>', 'do it; the newest transaction in the plan')
    .option('--after <zxid>', 'continue above this zxid or fencing token')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral recover member.cfg'] }))
    .action(async (file, options) => {
      const { runRecovery } = await import('../../recovery/run-recovery.js');
      await runRecovery(file, options);
    });
