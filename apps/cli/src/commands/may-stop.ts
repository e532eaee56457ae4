import { isProblem, type StopAnswer } from '@corral/api';
import { type DefineCommand, notes } from '../command-line/command-table.js';
import { durationMs } from '../command-line/parsers.js';
import { Exit, UsageError } from '../command.js';
import { hostOf } from '../host/system-host.js';
import { outputOption, show } from '../output/output-option.js';
import { viaPlatform } from '../platform/platform-options.js';
import { withApi } from '../platform/with-api.js';

const RESERVE_MS = 60_000;
const ASK_AGAIN_MS = 1000;

const DESCRIPTION = `Ask if an instance may stop. It may not while it is the last healthy instance
of a service, the active or the last synchronous standby of a failover group, or the only replica of a shard.

An approval is reserved for a while, so two instances cannot each rely on the other, and evacuated
hosts count as stopped. Use --wait in a Kubernetes preStop hook.`;

/** `corral may-stop INSTANCE` */
export const mayStopCommand: DefineCommand = (command) =>
  viaPlatform(command)
    .description(DESCRIPTION)
    .argument('<instance>', 'its id in services, failover groups and groups of shards')
    .option('--wait <duration>', 'retry every second for this long', durationMs, 0)
    .option('--reserve <duration>', 'how long to reserve the approval; 0 only checks', durationMs, RESERVE_MS)
    .addOption(outputOption())
    .addHelpText(
      'after',
      notes({
        examples: ['corral may-stop "$HOSTNAME" --wait 25s', 'corral may-stop pricing-1 --reserve 0'],
        exitCodes: { 0: 'yes', 1: 'no, with the reasons' },
      }),
    )
    .action(async (instance, { reserve: reserveMs, wait: waitMs, ...options }) => {
      const { clock } = hostOf(options);
      const endsAtMs = clock.nowMs() + waitMs;
      // CORRAL_SERVER takes precedence over CORRAL_URL here, because a pod's hook may have only the ensemble's
      // credentials.
      const server =
        options.server ??
        ((options.url ?? options.chosenContext) === undefined ? process.env['CORRAL_SERVER'] || undefined : undefined);
      const answer = await withApi({ ...options, server }, async ({ hosts }) => {
        for (;;) {
          const given = await hosts.mayStop({ id: instance, reserveMs }).catch((error: unknown) => {
            throw isProblem(error, 'invalid-input') ? new UsageError(error.message, { cause: error }) : error;
          });
          if (given.mayStop || clock.nowMs() + ASK_AGAIN_MS >= endsAtMs) return given;
          await clock.sleep(ASK_AGAIN_MS);
        }
      });
      await show(options, answer, () =>
        answer.mayStop ? [approvalLine(answer)] : answer.reasons.map((reason) => `no: ${reason}`),
      );
      if (!answer.mayStop) throw new Exit();
    });

const approvalLine = ({ isKnown }: StopAnswer): string =>
  isKnown ? 'yes' : 'yes: no service, failover group or group of shards has this id';
