/** Changes with a time, through the command and real platforms. The rules have their own spec beside the scheduler. */
import { describe, expect, it } from '@jest/globals';
import { type InterfaceStage, tokenOf } from './interface-stage.js';

export function scheduleSuite(stage: InterfaceStage): void {
  const config = (line: string, token = 'ada') => stage.outputOf(['config', ...line.split(' ')], stage.as(token));
  const soon = () => new Date(stage.cluster.host().clock.wallClockMs() + 5000).toISOString();

  describe('a change with a time', () => {
    it('begins and ends by itself', async () => {
      await config('set timed/web level=info sale=false');
      expect(await config(`set timed/web sale=true --at ${soon()} --for 10s`)).toMatch(
        /^scheduled timed\/web \w+ at /u,
      );
      expect(await config('set timed/web level=debug --for 10s')).toContain('it is reverted at');
      await stage.sleep(7000);
      expect(await config('get timed/web')).toMatch(/level: debug\s+sale: true/u);
      await stage.sleep(10_000);
      expect(await config('get timed/web')).toMatch(/level: info\s+sale: false/u);
    });

    it('names a mistyped scope, with or without a time', async () => {
      for (const time of [[], ['--at', soon()]]) {
        const { stderr } = await stage.corral(['config', 'set', 'timed/_web', 'a=1', ...time], stage.as('ada'));
        expect(stderr).toMatch(/^corral: application must begin with a letter/u);
      }
    });

    it('waits for its approval, and shows its failure on the overview until it is dismissed', async () => {
      const api = stage.http(stage.platform.url, tokenOf('root'));
      const problems = async () => JSON.stringify((await api.send('GET', '/v1/overview/problems')).body);
      await config('set timed-bank/web limit=1');
      await api.send('PUT', '/v1/config/namespaces/timed-bank/policy', { requireApproval: true });
      const proposed = await stage.corral(
        ['config', 'set', 'timed-bank/web', 'limit=2', '--at', soon()],
        stage.as('ada'),
      );
      expect(proposed.code).toBe(4);
      const id = proposed.stderr.trim().split(' ').at(-1);
      expect(await config(`approve timed-bank ${id}`, 'bob')).toContain('is due at');
      await config('set timed-bank/web limit=3 --emergency overload', 'root');
      await stage.sleep(8000);
      expect(await config('get timed-bank/web')).toContain('limit: 3');
      expect(await problems()).toContain(`the scheduled change ${id} has failed`);
      await expect(config(`cancel timed-bank/web ${id}`, 'guest')).rejects.toThrow('needs the role editor');
      expect(await config(`cancel timed-bank/web ${id}`)).toContain('dismissed');
      await stage.sleep(3000);
      expect(await problems()).not.toContain(id);
    });
  });
}
