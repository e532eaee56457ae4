import { subscribe } from '@corral/live-config';
import { expect, it } from '@jest/globals';
import type { InterfaceStage } from './interface-stage.js';

export function explainSuite(stage: InterfaceStage): void {
  const config = (line: string) => stage.outputOf(['config', ...line.split(' ')], stage.as('ada'));

  it('explains the value of one replica by its profiles, its release and what it has reported', async () => {
    await config('set explained/web PORT=1 pool=5 level=info');
    await config('set explained/web pool=6 --profile eu');
    const replica = await stage.wait(
      subscribe(stage.client, 'explained/web', {
        instanceId: 'a',
        profiles: ['eu'],
        validators: [({ get }) => (get('level') === 'trace' ? [{ path: 'level', message: 'too loud' }] : [])],
      }),
    );
    replica.setReservations(() => ({ hiddenVariables: ['PORT'], isRestartPending: true, pendingKeys: ['pool'] }));
    await config('set explained/web pool=7 --profile eu');
    await stage.sleep(1000);
    const explain = (key: string) => config(`explain explained/web ${key} --instance a`);
    expect(await explain('PORT')).toContain('because PORT in its environment wins');
    expect(await explain('pool')).toMatch(/pool = 7.*document eu\/main.*overrides 5.*until it is restarted/su);
    await config('set explained/web level=trace --force');
    await stage.sleep(500);
    expect(await explain('level')).toMatch(
      /level = "info"\s+a runs release 3, with the profiles eu.*has not applied release 4: .*too loud.*although release 4 is in force/su,
    );
    await stage.outputOf(['flag', 'on', 'explained/flags', 'search', '--create', '--add', 'id=7'], stage.as('ada'));
    expect(await config('explain explained/flags flags.search')).toMatch(/flags.search = .*targeting.*release 1/su);
    await expect(config('explain explained/web pool --instance b')).rejects.toThrow('name one such as a');
    await stage.wait(replica.close());
  });
}
