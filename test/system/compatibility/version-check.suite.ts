/** Today's programs stop at a platform that is too old, and name the release to install. */
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { type RunningServer, startCorral, TestProcess } from '../../harness/index.js';
import { repositoryRoot } from '../../harness/repository.js';
import { ANY_PORTS, PlatformProcess } from '../e2e/platform/platform-process.js';
import type { BuiltRelease } from './build-release.js';

const TODAY = join(repositoryRoot(), 'apps/cli/bin/corral.js');
const SERVICE = `import { connect } from '@corral/sdk';
  await (await connect()).config('shop/web');
  console.log('started');
  process.exit();`;

export function versionCheckSuite(built: () => BuiltRelease): void {
  describe('whose platform is too old', () => {
    let server: RunningServer | undefined;
    let platform: PlatformProcess | undefined;

    beforeAll(async () => {
      server = await startCorral();
      const commandLine = ['platform', '--server', `127.0.0.1:${server.clientPort}`];
      platform = await PlatformProcess.start({ mainFile: built().mainFile, commandLine, environment: ANY_PORTS });
    });

    afterAll(async () => {
      await platform?.stop('SIGKILL');
      await server?.stop('SIGKILL');
    });

    it.each([
      ['command that needs a later route', [TODAY, 'jobs']],
      ['corral run', [TODAY, ...'run --config shop/web --env -- echo started'.split(' ')]],
      ['SDK', ['--input-type=module', '--eval', SERVICE]],
    ])("stops today's %s", async (_name, args) => {
      const { url } = platform!;
      const program = new TestProcess(process.execPath, args, {
        cwd: repositoryRoot(),
        environment: { CORRAL_URL: url },
      });
      expect((await program.ended()).code).toBeGreaterThan(0);
      expect(program.stdout).not.toContain('started');
      expect(program.stderr).toContain(
        `the platform at ${url} runs Corral 0.3.0, which is too old for this program; install 0.4.0 on its hosts first`,
      );
    });
  });
}
