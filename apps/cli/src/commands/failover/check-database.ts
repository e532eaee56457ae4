import { AgentSetupError, type DriverName, type Finding, readAgentConfig } from '@corral/agent';
import { silentLogger } from '@corral/primitives';
import { Exit } from '../../command.js';
import { type OutputOptions, show } from '../../output/output-option.js';
import { printable } from '../config/as-code/plan-lines.js';

interface CheckOptions extends OutputOptions {
  readonly driver: DriverName;
  readonly config: string;
}

/** `corral failover check` */
export async function checkDatabase(options: CheckOptions): Promise<void> {
  const examination = await examine(options);
  await show(options, examination, () => examinationLines(examination));
  if (examination.findings.some(isObstacle)) throw new Exit();
}

/** The driver is never closed, because that would stop its database. */
async function examine({ config, driver: name }: CheckOptions): Promise<Examination> {
  try {
    const { driver } = readAgentConfig(config, { driver: name, group: '', logger: silentLogger });
    if (driver.examine !== undefined) return { isExamined: true, findings: await driver.examine() };
    // The `check` of another driver may create files.
    if (name === 'command') await driver.check();
    return { isExamined: false, findings: [] };
  } catch (error) {
    if (!(error instanceof AgentSetupError)) throw error;
    const finding: Finding = { kind: 'error', text: error.message };
    return { isExamined: false, findings: [finding] };
  }
}

/** The result of `corral failover check`. */
interface Examination {
  /** False if the driver cannot examine a database, or could not be set up. An `error` may also end an examination early. */
  readonly isExamined: boolean;
  readonly findings: readonly Finding[];
}

/** The most serious first. */
const HEADINGS: Readonly<Record<Finding['kind'], string>> = {
  error: 'The agent would refuse to start:',
  unready: 'A failover would not succeed:',
  restart: 'These require a restart of the database, at a time that you choose:',
  change: 'The agent would change:',
  warning: 'Warnings:',
};

export const isObstacle = ({ kind }: Finding): boolean => kind === 'error' || kind === 'unready';

/** The findings by kind, then how far the examination went. */
export function examinationLines(examination: Examination): string[] {
  const sections = Object.entries(HEADINGS).flatMap(([kind, heading]) => {
    const items = examination.findings.filter((finding) => finding.kind === kind).map(({ text }) => `  - ${text}`);
    return items.length === 0 ? [] : [heading, ...items, ''];
  });
  return [...sections, conclusionOf(examination)].map(printable);
}

function conclusionOf({ findings, isExamined }: Examination): string {
  if (findings.some(({ kind }) => kind === 'error'))
    return 'Check again after the repair: an error can hide other findings.';
  if (!isExamined) return 'The file is valid. This driver cannot examine its database, so a failover may still fail.';
  const scope = 'Only this server was examined; run the check on each of the others.';
  return findings.some(isObstacle) ? scope : `Found no obstacle to a failover. ${scope}`;
}
