import { expect, it } from '@jest/globals';
import { execFileSync } from 'node:child_process';
import { repositoryRoot } from '../../harness/repository.js';

it('every package that users install has a licence that a release accepts', () => {
  const script = `import('./config/release/checks.js').then((checks) => console.log(JSON.stringify(checks.licenceFaults())))`;
  const output = execFileSync(process.execPath, ['-e', script], { cwd: repositoryRoot(), encoding: 'utf8' });
  expect(JSON.parse(output)).toEqual([]);
});
