/** A service's class is its schema: the keys that replicas declare, in lists and in plans. */
import 'reflect-metadata';
import * as corral from '@corral/nest';
import { describe, expect, it } from '@jest/globals';
import { Injectable, type Provider, UseGuards } from '@nestjs/common';
import { ApiProperty } from '@nestjs/swagger';
import { Expose, Transform, Type } from 'class-transformer';
import { Allow, IsBoolean, IsEnum, IsIn, IsInt, IsString, Max, Min, ValidateNested } from 'class-validator';
import { z } from 'zod';
import { start, two, type Way } from './replicas.js';

const APP = '/v1/config/namespaces/shop/applications/cart';
enum Mode {
  Fast = 'fast',
  Safe = 'safe',
}

class Pool {
  @IsInt() @Min(1) size: number = 10;
}

@corral.ConfigClass('limits')
class Limits {
  @IsInt() @Max(90) amountMax: number = 0;
  @IsBoolean() express: boolean = true;
  @IsString() version: string = 'v1';
  @IsEnum(Mode) mode: Mode = Mode.Safe;
  @IsString() password: string = 'hunter2';
  @ApiProperty({ format: 'password' }) @IsString() login: string = 'hunter2';
  @IsString() home: string = process.env['PATH']!;
  @ValidateNested() @Type(() => Pool) pool: Pool = new Pool();
  @Transform(({ value }) => (typeof value === 'string' ? Number.parseInt(value) * 1000 : (value as number)))
  @IsInt()
  timeoutMs: number = 1000;
}

@corral.ConfigClass('limits')
class NextLimits {
  @Expose({ name: 'amount_min' }) @IsInt() amountMin: number = 0;
}

@corral.ConfigClass('limits')
class ZodLimits extends corral.fromSchema(
  z.object({
    amountMax: z.int().max(90).default(0).describe('In percent'),
    since: z.coerce.date().optional(),
    rates: z.record(z.string(), z.number()).default({}),
  }),
) {}

class Cluster extends Pool {
  @IsInt() nodes: number = 3;
}

@corral.ConfigClass('limits')
class LooseLimits {
  @IsIn(['auto', 4]) workers: number | string = 'auto';
  @Allow() timeout: number | string = 5000;
  @Allow() retries: number | string = 'forever';
  @ValidateNested()
  @Type(() => Pool, { discriminator: { property: 'kind', subTypes: [{ name: 'cluster', value: Cluster }] } })
  pool: Pool = new Pool();
  @ValidateNested() @Type(() => Cluster) spare?: Pool;
  isLarge = (amount: number): boolean => amount > 10;
  weiMax = 10n ** 18n;
}

describe.each<Way>(['platform', 'session'])('declared keys, with a %s', (way) => {
  let count = 0;
  async function replica(type: new () => object, providers: Provider[] = []) {
    const uses = { processName: `cart-${count++}`, config: { namespace: 'shop', application: 'cart' } };
    const started = await start(way, uses, { imports: [corral.CorralModule.forFeature([type])], providers });
    await two.stage.sleep(2000);
    return started;
  }
  const table = async () =>
    (await two.apis[0].get(`${APP}/keys`)).body as Record<'declared' | 'keys', Record<string, string>[]> & {
      release: number;
    };
  const release = async (body: object, path = APP) => {
    const answer = await two.apis[0].send('POST', `${path}/releases`, { changes: [], wait: {}, ...body });
    return String(answer.body.detail ?? answer.body.acknowledgement.summary);
  };
  const set = (name: string, text: string, more = {}) => release({ edits: [{ name, text }], ...more });
  const publish = (content: string) =>
    release({ file: 'cart.yaml', changes: [{ name: 'cart', format: 'yaml', content }] });

  it('are listed before any release, without the defaults that may be secrets', async () => {
    const { close } = await replica(Limits);
    const { declared } = await table();
    expect(declared.map(({ allowed, defaultText, name }) => `${name}=${defaultText}: ${allowed}`)).toEqual([
      'limits.amountMax=0: a whole number, at most 90',
      'limits.express=true: true or false',
      'limits.home=undefined: text',
      'limits.login=undefined: text',
      'limits.mode=safe: one of fast, safe',
      'limits.password=undefined: text',
      'limits.pool.size=10: a whole number, at least 1',
      'limits.timeoutMs=1000: a whole number',
      'limits.version=v1: text',
    ]);
    await close();
    expect((await table()).declared).toBeUndefined();
  });

  it('come from a Standard Schema too', async () => {
    const { close } = await replica(ZodLimits);
    expect((await table()).declared).toMatchObject([
      { name: 'limits.amountMax', defaultText: '0', allowed: 'a whole number, at most 90', description: 'In percent' },
      { name: 'limits.rates', type: 'object' },
      { name: 'limits.since' },
    ]);
    expect(await set('limits.rates.eur', '2')).toContain('is applied by 1 of 1');
    expect(await set('limits.amountMax', '95')).toContain('limits.amountMax');
    await close();
  });

  it('give a new key its type, and leave the verdict on a value to the replica', async () => {
    const { close } = await replica(Limits);
    for (const [name, text] of Object.entries({ express: 'False', version: '15', timeoutMs: '5s' }))
      expect(await set(`limits.${name}`, text)).toContain('is applied by 1 of 1');
    expect((await table()).keys.map(({ value }) => value)).toEqual([false, '5s', '15']);
    expect(await set('limits.amountMax', '95')).toContain('must not be greater than 90');
    await close();
  });

  it('refuse a misspelt key, and release any other with the fact that nobody reads it', async () => {
    const { close } = await replica(Limits);
    expect(await set('limits.amontMax', '5')).toContain('write limits.amountMax');
    expect(await publish('limits: { amount_max: 5 }')).toContain('write limits.amountMax');
    expect((await table()).release).toBe(0);
    expect(await set('limits.amountMin', '1')).toBe(
      'release 1 is stored, but no running replica reads the key limits.amountMin',
    );
    expect(await publish('limits: { mode: fast, modes: [fast] }')).toContain('is applied by 1 of 1');
    expect(await set('flags.dark', 'true')).toContain('is applied by 1 of 1');
    expect(await set('limits.amontMax', '5', { force: true })).toContain('no running replica reads');
    expect(await set('limits.amontMax', '6')).toContain('no running replica reads');
    const ofDefaults = await release(
      { edits: [{ name: 'limits.expres', text: '1' }] },
      APP.replace('cart', '_defaults'),
    );
    expect(ofDefaults).toContain('no running replica reads');
    const unread = (await table()).keys.flatMap(({ isUnread, name }) => (isUnread ? name : []));
    expect(unread).toEqual(['limits.amontMax', 'limits.amountMin', 'limits.expres', 'limits.modes']);
    await close();
  });

  it('are those of any version during a deployment, and each version is stored once', async () => {
    const replicas = [await replica(Limits), await replica(Limits), await replica(NextLimits)];
    expect(await set('limits.amount_min', '1')).toContain('is applied by 3 of 3');
    const stored = two.stage.connectClient().children('/corral/config/shop/cart/declarations');
    expect(await two.stage.wait(stored)).toHaveLength(2);
    for (const { close } of replicas) await close();
  });

  it('let a field take several types, a function or a subclass', async () => {
    const { app, close } = await replica(LooseLimits);
    const edits = { workers: '4', timeout: '5s', retries: '3', pool: '{"kind": "cluster"}', 'pool.nodes': '5' };
    for (const [name, text] of Object.entries(edits))
      expect(await set(`limits.${name}`, text)).toContain('is applied by 1 of 1');
    expect(await set('limits.spare.nodes', '5')).toContain('is applied by 1 of 1');
    const { pool, retries, timeout, workers } = app.get(LooseLimits);
    expect([workers, timeout, retries, (pool as Cluster).nodes]).toEqual([4, '5s', 3, 5]);
    await close();
  });

  it('include those of guards, which are no providers', async () => {
    @Injectable()
    class Gate {
      @corral.ConfigValue('maintenance', { default: false }) isClosed!: boolean;
      canActivate(): boolean {
        return !this.isClosed;
      }
    }
    @Injectable()
    @UseGuards(Gate)
    class Guarded {}
    const { close } = await replica(Limits, [Guarded]);
    expect(await set('maintenance', 'true')).toContain('is applied by 1 of 1');
    expect(await set('maintenanse', 'true')).toContain('write maintenance');
    await close();
  });

  it.each(['injects', 'gets'])(
    'refuse only near misses in their sections beside a replica that %s the service',
    async (how) => {
      @Injectable()
      class Reader {
        constructor(readonly config: corral.LiveConfigService) {}
      }
      const replicas = [await replica(Limits), await replica(Limits, how === 'injects' ? [Reader] : [])];
      if (how === 'gets') replicas[1]!.app.get(corral.LiveConfigService).get('other');
      await two.stage.sleep(2000);
      expect(await set('limits.amontMax', '5')).toContain('write limits.amountMax');
      for (const name of ['limits.amountMin', 'LIMITS_AMOUNT_MAX'])
        expect(await set(name, '5')).toContain('is applied by 2 of 2');
      for (const { close } of replicas) await close();
    },
  );
});
