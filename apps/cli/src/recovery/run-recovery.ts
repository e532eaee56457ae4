import { type CoordinatorConfig, loadConfiguration, type StorageLayout, storageLayoutOf } from '@corral/coordinator';
import { formatEnsemble } from '@corral/model';
import { decodeText, epochOf, formatZxid } from '@corral/primitives';
import {
  acceptedEpochIn,
  BackupTree,
  beginNewHistory,
  type NewestTransaction,
  newestTransactionOf,
} from '@corral/storage';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { extname } from 'node:path';
import { isMap, isScalar, parseDocument } from 'yaml';
import { CommandFailedError } from '../command.js';
import { withDirectoryLock } from '../lock-directory.js';
import { type OutputOptions, show } from '../output/output-option.js';
import { epochOfAfter, newHistoryLines, newHistoryOf, nextEpoch } from './new-history.js';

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

type Ensemble = NonNullable<CoordinatorConfig['ensemble']>;

/** What becomes of a member that has lost the others. */
interface RecoveryPlan {
  readonly file: string;
  readonly ensemble: Ensemble;
  readonly dataDirectory: string;
  readonly newest: NewestTransaction;
  /** The epoch in which it continues. */
  readonly epoch: number;
}

/** Looks at a stopped member. @throws CommandFailedError if it has no data, or belongs to no ensemble */
async function planRecovery(file: string, config: CoordinatorConfig, afterEpoch: number): Promise<RecoveryPlan> {
  const { dataDirectory, ensemble } = config;
  if (ensemble === undefined || ensemble.members.length < 2) {
    throw new CommandFailedError(`${file} names no other members; start the server with corral serve ${file}`);
  }
  const { apacheSnapshotDirectory, logDirectory, treeFile } = storageLayoutOf(config);
  try {
    const newest = await newestTransactionOf(treeFile, logDirectory);
    const knownEpoch = Math.max(epochOf(newest.zxid), acceptedEpochIn(apacheSnapshotDirectory) ?? 0, afterEpoch);
    return { file, ensemble, dataDirectory, newest, epoch: nextEpoch(knownEpoch, Date.now()) };
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new CommandFailedError(`${error.message}: this member has nothing to recover from`, { cause: error });
  }
}

/** What a `server.N` line says of the survivor, which has to vote. */
function ownLineOf({ self }: Ensemble): string {
  const alone = {
    members: [{ ...self, role: 'participant' as const }],
    groups: new Map(),
    weights: new Map(),
    version: 0,
  };
  return formatEnsemble(alone)
    .replace(/^[^=]*=/, '')
    .split('\n', 1)[0]!;
}

/** The plan for the operator. */
function recoveryPlanLines({ dataDirectory, ensemble, epoch, file, newest }: RecoveryPlan): string[] {
  const { laterCount, timeMs, treeZxid, zxid } = newest;
  const others = ensemble.members.filter(({ id }) => id !== ensemble.serverId).map(({ id }) => String(id));
  const time = timeMs === undefined ? '' : ` of ${new Date(timeMs).toISOString()}`;
  return [
    `member ${String(ensemble.serverId)}, in ${dataDirectory}`,
    `newest transaction: ${formatZxid(zxid)}${time}`,
    ...(laterCount === 0
      ? []
      : [
          `of these, ${String(laterCount)} after ${formatZxid(treeZxid)} may never have been acknowledged; they are kept`,
        ]),
    '',
    `--confirm ${formatZxid(zxid)} makes it the only member of its ensemble:`,
    `  ${file} keeps the line of member ${String(ensemble.serverId)}; the old file stays as ${file}.before-recovery`,
    `  corral serve ${file} serves clients again`,
    '',
    ...newHistoryLines(epoch),
    '',
    'Before you confirm:',
    '  Members that still run, or can be started, are better: with a majority of them nothing is lost.',
    '  Run this at each member that has its data, and confirm where the newest transaction is the highest.',
    `  Members ${others.join(', ')} must never start again with their data and old configuration:`,
    '  a majority of them would be a second ensemble, with another history.',
  ];
}

/** Lines of a zoo.cfg about members: all of them, but for the survivor's own. */
const MEMBER_LINE = /^\s*(?:server|group|weight)\.(\d+)\s*[=:\s]/;
/** A file with members, which would count beside the lines that are left. */
const DYNAMIC_LINE = /^\s*dynamicConfigFile\s*[=:\s]/;
/** With reconfigs, the members in the tree would count and not those of the file. */
const SWITCH_LINE = /^\s*(?:standaloneEnabled|reconfigEnabled)\s*[=:\s]/;

/**
 * A configuration in which a member is the only one of its ensemble, and others can join. Everything else stays as it is, comments included. `ownLine` is what
 * a zoo.cfg has behind `server.N=`: an observer has to become a participant.
 */
export function soleMemberConfig(file: string, text: string, serverId: number, ownLine: string): string {
  const isYaml = ['.yaml', '.yml'].includes(extname(file).toLowerCase());
  return isYaml ? soleMemberYaml(text, serverId, ownLine) : soleMemberZooCfg(text, serverId, ownLine);
}

function soleMemberZooCfg(text: string, serverId: number, ownLine: string): string {
  const lines: string[] = [];
  let isContinued = false;
  let isDropped = false;
  for (const line of text.replace(/\n$/, '').split('\n')) {
    if (!isContinued) isDropped = [MEMBER_LINE, DYNAMIC_LINE, SWITCH_LINE].some((kind) => kind.test(line));
    lines.push(isDropped ? `# ${line}` : line);
    isContinued = /(?:^|[^\\])(?:\\\\)*\\$/.test(line) && !/^\s*[#!]/.test(line);
  }
  return [
    ...lines,
    `server.${String(serverId)}=${ownLine}`,
    'standaloneEnabled=false',
    'reconfigEnabled=false',
    '',
  ].join('\n');
}

function soleMemberYaml(text: string, serverId: number, ownLine: string): string {
  const document = parseDocument(text);
  const members = document.get('members');
  if (isMap(members)) {
    members.items = members.items.filter(({ key }) => String(key) === String(serverId));
    for (const { value } of members.items) if (isScalar(value)) value.value = ownLine;
  }
  document.delete('groups');
  document.delete('weights');
  document.setIn(['ensemble', 'standaloneEnabled'], false);
  document.setIn(['ensemble', 'reconfigEnabled'], false);
  return document.toString({ lineWidth: 0 });
}
