/** The alerts for Prometheus, as its own tool checks and tests them. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { repositoryRoot } from '../../../harness/repository.js';
import { describeWith, type Requirement } from '../../../harness/requirements.js';

const directory = join(repositoryRoot(), 'config/monitoring');
const promtool = (...args: string[]): string =>
  execFileSync('promtool', args, { cwd: directory, encoding: 'utf8', stdio: 'pipe' });

const needsPromtool: Requirement = () => {
  try {
    promtool('--version');
    return undefined;
  } catch {
    return 'promtool is missing (Debian: apt-get install prometheus)';
  }
};

describeWith('the alerts', [needsPromtool], () => {
  it('are valid, and fire when they should', () => {
    expect(promtool('check', 'rules', 'alerts.yml')).toContain('SUCCESS');
    expect(promtool('test', 'rules', 'alerts.test.yml')).toContain('SUCCESS');
  });
});
