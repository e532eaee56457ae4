import { loadPlatformConfiguration } from '@corral/platform/internal';
import { UsageError } from '../../command.js';
import type { ConnectionOptions } from '../../ensemble/connection-options.js';
import { withClient } from '../../ensemble/with-client.js';
import { withoutControls } from '../../output/coloured-diff.js';
import { type OutputOptions, show } from '../../output/output-option.js';
import { readUsage } from './read-usage.js';
import { judgeSteps, stepsInWords } from './steps.js';

/** `corral doctor --upgrade` */
export async function showUpgradeSteps(
  file: string | undefined,
  options: ConnectionOptions & OutputOptions,
): Promise<void> {
  if (file !== undefined)
    throw new UsageError(
      '--upgrade reads the stored state, so it takes no file; name the cluster with --server or a context',
    );
  const roots = await loadPlatformConfiguration({ environment: process.env });
  const steps = judgeSteps(await withClient(options, (client) => readUsage(client, roots)));
  await show(options, { steps }, () => stepsInWords(steps).map(withoutControls));
}
