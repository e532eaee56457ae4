import { AgentSetupError, type DriverName, type Finding, readAgentConfig } from '@corral/agent';
import { silentLogger } from '@corral/primitives';
import { Exit } from '../../command.js';
import { type OutputOptions, show } from '../../output/output-option.js';
import { type Examination, examinationLines, isObstacle } from './examination-lines.js';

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
