import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { loadConfiguration, type StorageLayout, storageLayoutOf } from '@corral/coordinator';
import { decodeText, formatZxid } from '@corral/primitives';
import { BackupTree, beginNewHistory } from '@corral/storage';
import { CommandFailedError } from '../command.js';
import { withDirectoryLock } from '../lock-directory.js';
import { type OutputOptions, show } from '../output/output-option.js';
import { newHistoryLines, newHistoryOf } from './new-history.js';
import { epochOfAfter } from './next-epoch.js';
import { ownLineOf, planRecovery, type RecoveryPlan, recoveryPlanLines } from './recovery-plan.js';
import { soleMemberConfig } from './sole-member-config.js';

/** The options of `corral recover`. */
export interface RecoveryOptions extends OutputOptions {
  readonly confirm?: string | undefined;
  readonly after?: string | undefined;
}

/** Prints the plan, or carries it out if `confirm` is the newest transaction in it. */
export async function runRecovery(file: string, { after, confirm, output }: RecoveryOptions): Promise<void> {
  const afterEpoch = epochOfAfter(after);
  const { config } = await loadConfiguration(file);
  const inUse = ({ message }: Error): string => `${message}: stop this member first`;
  const layout = storageLayoutOf(config);
  await withDirectoryLock(layout.homeDirectory, inUse, async () => {
    const plan = await planRecovery(file, config, afterEpoch);
    const lines = confirm === undefined ? recoveryPlanLines(plan) : await confirmed(plan, layout, confirm);
    const { ensemble, epoch, newest } = plan;
    const result = {
      member: ensemble.serverId,
      zxid: formatZxid(newest.zxid),
      epoch,
      confirmed: confirm !== undefined,
    };
    await show({ output }, result, () => lines);
  });
}

async function confirmed(plan: RecoveryPlan, layout: StorageLayout, answer: string): Promise<string[]> {
  const { ensemble, epoch, file, newest } = plan;
  const expected = formatZxid(newest.zxid);
  if (answer !== expected) {
    throw new CommandFailedError(
      `the newest transaction is ${expected}, not ${answer}; read the plan again: corral recover ${file}`,
    );
  }
  const changed = soleMemberConfig(file, decodeText(readFileSync(file), file), ensemble.serverId, ownLineOf(ensemble));
  copyFileSync(file, `${file}.before-recovery`);
  // Before the configuration changes: the member must never serve alone in the old epoch.
  await advanceEpoch(plan, layout);
  writeFileSync(file, changed);
  return [
    ...newHistoryLines(epoch),
    `${file}: member ${String(ensemble.serverId)} is the only one now. Start it with corral serve ${file}`,
  ];
}

async function advanceEpoch({ epoch, newest }: RecoveryPlan, layout: StorageLayout): Promise<void> {
  const { apacheSnapshotDirectory: epochDirectory, logDirectory, treeFile } = layout;
  const tree = await BackupTree.ofServer({ treeFile, logDirectory, epochDirectory });
  try {
    const history = newHistoryOf(tree, epoch, Date.now());
    await beginNewHistory({ logDirectory, epochDirectory, appliedZxid: newest.treeZxid }, history);
  } finally {
    await tree.close();
  }
}
