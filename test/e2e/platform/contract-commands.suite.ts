/** The same command lines on the ensemble and through a platform, and what only the way through a platform has. */
import { FailoverGroup } from '@corral/failover';
import { describe, expect, it } from '@jest/globals';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../../harness/until.js';
import { corral, type Environment, outputOf } from './command-in-process.js';
import { type ContractStage, CORRAL, tokenOf } from './contract-stage.js';
import type { Body } from './http-api.js';

export function commandsSuite(stage: ContractStage): void {
  describe.each(['ensemble', 'platform'])('the command on the %s', (way) => {
    const environment = (): Environment => (way === 'ensemble' ? stage.direct : stage.as('root'));
    const text = (line: string): Promise<string> => outputOf(line.split(' '), environment());
    const json = async (line: string): Promise<Body> => JSON.parse(await text(`${line} -o json`));

    it('edits, reads, rolls back and removes configuration', async () => {
      const scope = `${way}/web`;
      await text(`config set ${way} region=eu`);
      expect(await json(`config set ${scope} port=1 password={encrypt}hunter2`)).toMatchObject({
        release: { release: 1 },
      });
      await text(`config set ${scope} port=2 --profile eu`);
      expect(await json(`config get ${scope} --profiles eu`)).toMatchObject({ region: 'eu', port: 2 });
      expect(await text(`config get ${scope}`)).not.toContain('hunter2');
      const schema = join(stage.home, 'schema.json');
      writeFileSync(schema, '{"properties":{"port":{"type":"integer"}}}');
      await text(`config schema ${scope} * ${schema}`);
      await expect(text(`config set ${scope} port=http --profile eu`)).rejects.toThrow(/port.*integer/);
      await expect(text(`config get ${scope} other`)).rejects.toThrow(`there is no document other in ${scope}`);
      await text(`config rollback ${scope} 1`);
      expect(await json(`config history ${scope}`)).toMatchObject([{ release: 4, rollbackOf: 1 }, {}, {}, {}]);
      await text(`config remove ${scope}`);
      expect(await text('config list')).toMatch(new RegExp(`${scope} +0 +removed`));
    });

    it('creates and changes a group of shards', async () => {
      await text(`shard create ${way} a,b --shard-needs a:memoryMb=2`);
      await expect(text(`shard create ${way} 4`)).rejects.toThrow(`group ${way} exists`);
      const { hash } = await json(`shard plan ${way} --shards a,b,c`);
      await text(`shard apply ${way} ${hash} --shards a,b,c`);
      await text(`shard pause ${way}`);
      const { code, stdout } = await corral(['shard', 'status', way, '-o', 'json'], environment());
      const definition = { shardNeeds: { a: { memoryMb: 2 } } };
      expect([code, JSON.parse(stdout)]).toMatchObject([1, { isPaused: true, unserved: ['a', 'b', 'c'], definition }]);
      expect(await json('shard list')).toContain(way);
      await expect(text(`shard owner ${way} a`)).rejects.toThrow('shard a has no owner now');
      await expect(text(`shard owner ${way} z`)).rejects.toThrow(`no shard of group ${way} has the key z`);
      await expect(text('shard status none')).rejects.toThrow('there is no group of shards none');
    });

    it('switches a failover group over', async () => {
      const stopping = new AbortController();
      const candidates = ['db-1', 'db-2'].map((id) =>
        new FailoverGroup(stage.client, way, { id })
          .run(({ signal }) => once(signal, 'abort').then(() => undefined), { signal: stopping.signal })
          .catch(() => undefined),
      );
      try {
        const status = () => json(`failover status ${way}`);
        const isComplete = (group: Body): boolean => group.candidates.length === 2 && Boolean(group.active);
        const { active } = await until('both have joined, and one is active', status, isComplete);
        const to = active.id === 'db-1' ? 'db-2' : 'db-1';
        const switched = () => json(`failover switch ${way} --to ${to}`);
        expect(await until('the standby is ready', switched, () => true)).toMatchObject({ from: active.id, to });
        await until('the status shows it', status, (group) => group.active.id === to);
        await expect(text('failover status none')).rejects.toThrow('no failover group none');
      } finally {
        stopping.abort();
        await Promise.all(candidates);
      }
    });
  });

  describe('the command through a platform', () => {
    const failureOf = async (line: string, environment: Environment): Promise<string> => {
      const { code, stderr, stdout } = await corral(line.split(' '), environment);
      expect(stderr + stdout).not.toContain('secret-of');
      return `${code} ${stderr}`;
    };

    it('explains a missing token, a wrong one and a missing role', async () => {
      expect(await failureOf('service list', stage.as(undefined))).toMatch(/^1 .*requires a token; set CORRAL_TOKEN/);
      expect(await failureOf('service list', stage.as('eve'))).toMatch(/^1 .*rejected the token: the token is unknown/);
      expect(await failureOf('config set shop/web a=1', stage.as('ci'))).toMatch(
        /^1 .*"ci" needs the role \w+ on namespace "shop"/,
      );
      expect(await failureOf('lock run x -- true', stage.as('guest'))).toMatch(/^125 .*needs the role writer/);
    });

    it('explains an unknown CA and an unreachable platform, and repeats no secret', async () => {
      const { url } = stage.tlsPlatform;
      const ada = stage.as('ada');
      expect(await failureOf(`lock list --url ${url}`, { ...ada, CORRAL_CA_FILE: undefined })).toMatch(
        /^1 .*--ca-file/,
      );
      expect(await failureOf('lock list --url http://127.0.0.1:1', ada)).toMatch(
        /^1 .*no platform is reachable.*ECONNREFUSED/,
      );
      expect(await failureOf(`lock list --url http://a:${tokenOf('ada')}@127.0.0.1`, ada)).toMatch(/^2 .*credentials/);
      expect(await failureOf(`lock list --token-file ${tokenOf('ada')}`, ada)).toMatch(/^1 .*--token-file/);
      expect(await failureOf('lock list', stage.as('a\nb'))).toMatch(/^2 .*must be one word/);
    });
  });
}

/** Ends the platform with TLS, so it runs last. */
export function platformLossSuite(stage: ContractStage): void {
  it('a lock, a registration and a watch outlive the platform that they began at', async () => {
    const start = (...commandLine: string[]) => {
      const child = spawn(process.execPath, [CORRAL, ...commandLine], { env: { ...process.env, ...stage.as('ada') } });
      const started = { child, output: '', ended: once(child, 'close').then(([code]) => code as number) };
      for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (started.output += text));
      const says = (pattern: RegExp) =>
        until(
          `${pattern}`,
          async () => started.output,
          (text) => pattern.test(text),
        );
      return Object.assign(started, { says });
    };
    const text = (line: string): Promise<string> => outputOf(line.split(' '), stage.as('bob'));
    const lock = start('lock', 'run', 'report', '--', 'sh', '-c', 'echo "fence $CORRAL_FENCE"; read line; exit 7');
    const checked = ['--check-tcp', '--check-interval', '60000'];
    const registration = start('service', 'register', 'tea', '127.0.10.1:80', '--id', 't1', ...checked);
    const watch = start('service', 'watch', 'tea', '-o', 'json');
    try {
      const [, fence] = /fence (\d+)/.exec(await lock.says(/fence \d+\n/))!;
      await Promise.all([registration.says(/registered tea t1/), watch.says(/"id":"t1"/)]);
      await watch.says(/"intervalMs":60000/);
      await stage.tlsPlatform.stop('SIGKILL');
      await text('service weight tea t1 3');
      await watch.says(/"weight":3/);
      expect(JSON.parse(await text('lock status report -o json'))).toMatchObject([
        { state: 'holds', token: Number(fence) },
      ]);
      await expect(text('lock run report --timeout 200 -- true')).rejects.toThrow(/^exit code 124/);
      lock.child.stdin.end('\n');
      registration.child.kill();
      expect([await lock.ended, await registration.ended]).toEqual([7, 0]);
      await until(
        'the lock is free',
        () => text('lock status report'),
        (status) => status.includes('no process'),
      );
      await watch.says(/"removed":\["t1"\]/);
    } finally {
      for (const { child } of [lock, registration, watch]) child.kill('SIGKILL');
    }
  });
}
