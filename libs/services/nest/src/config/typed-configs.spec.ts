import 'reflect-metadata';
import { describe, expect, it } from '@jest/globals';
import { Type } from 'class-transformer';
import { keysOfSchema } from '@corral/sdk/internal';
import {
  IsIn,
  IsInt,
  IsNotIn,
  IsOptional,
  IsString,
  Max,
  Min,
  ValidateNested,
  registerDecorator,
} from 'class-validator';
import { LiveConfigService } from './live-config.service.js';
import { FakeConfigSource } from './config-source.fake.js';
import { ConfigClass, typedConfig } from './typed-config.js';
import { checkDecorators, keySchemaOfClass } from './validate-typed.js';
import { TypedConfigs } from './typed-configs.js';
import { typedConfigView } from './typed-config-view.js';

class Pool {
  @IsInt() @Min(1) sizeMax = 10;
}

@ConfigClass('database')
class DatabaseConfig {
  @IsString() host!: string;
  @IsInt() @Max(65_535) port = 5432;
  @ValidateNested() @Type(() => Pool) pool = new Pool();
  get url(): string {
    return `postgres://${this.host}:${this.port}`;
  }
}

const begin = async (values: Parameters<typeof FakeConfigSource.begin>[0]) => {
  const declared = typedConfig('database', DatabaseConfig);
  const typed = new TypedConfigs([declared]);
  const source = await FakeConfigSource.begin(values, typed);
  const config = new LiveConfigService(source, typed);
  return { source, config, database: typedConfigView(DatabaseConfig, () => config.typed(DatabaseConfig)) };
};

describe('a configuration class', () => {
  it('has the values of its path, and its own defaults where there are none', async () => {
    const { database } = await begin({ database: { host: 'db1', pool: {} } });
    expect(database).toBeInstanceOf(DatabaseConfig);
    expect([database.host, database.port, database.pool.sizeMax, database.url]).toEqual([
      'db1',
      5432,
      10,
      'postgres://db1:5432',
    ]);
    expect(JSON.parse(JSON.stringify(database))).toEqual({ host: 'db1', port: 5432, pool: { sizeMax: 10 } });
  });

  it('rejects an invalid release with every invalid field, and keeps the previous one', async () => {
    const { source, database } = await begin({ database: { host: 'db1' } });
    const refusal = await source.publish({ database: { host: 7, port: 70_000, pool: { sizeMax: 0 } } });
    expect(refusal.split('; ')).toEqual([
      'database.host: host must be a string',
      'database.port: port must not be greater than 65535',
      'database.pool.sizeMax: sizeMax must not be less than 1',
    ]);
    expect([database.host, database.port]).toEqual(['db1', 5432]);
  });

  it('notes the fields that a getter reads at the start, and still runs one with a private field', () => {
    class Auth {
      secret = 'a';
      unread = 'b';
      readonly #suffix = '!';
      get key() {
        return this.secret + this.#suffix;
      }
    }
    const fields: string[] = [];
    const view = typedConfigView(Auth, () => new Auth(), {
      isNoting: () => true,
      note: (field) => fields.push(field),
    });
    expect([view.key, fields]).toEqual(['a!', ['secret']]);
  });

  it('rejects a path without an object', async () => {
    const { source } = await begin({ database: { host: 'db1' } });
    expect(await source.publish({ database: 'db1' })).toBe('database: must hold the values of DatabaseConfig');
    expect(await source.publish({ database: ['db1'] })).toBe('database: must hold the values of DatabaseConfig');
  });

  it('accepts unknown values, because a release may be newer than the program', async () => {
    const { source, database } = await begin({ database: { host: 'db1' } });
    expect(await source.publish({ database: { host: 'db2', sslMode: 'require' } })).toBe('applied');
    expect(database.host).toBe('db2');
  });

  it('changes all fields at once', async () => {
    const { source, config, database } = await begin({ database: { host: 'db1', port: 1 } });
    const before = config.typed(DatabaseConfig);
    await source.publish({ database: { host: 'db2', port: 2 } });
    expect([database.host, database.port]).toEqual(['db2', 2]);
    expect([before.host, before.port]).toEqual(['db1', 1]);
  });

  it('cannot be written to, nor can what is below it', async () => {
    const { config, database } = await begin({ database: { host: 'db1', pool: {} } });
    expect(() => (database.port = 1)).toThrow('DatabaseConfig.port comes from the configuration');
    expect(() => (database.pool.sizeMax = 1)).toThrow(TypeError);
    expect(() => (config.typed(DatabaseConfig).port = 1)).toThrow(TypeError);
  });

  it('may have asynchronous validators', async () => {
    class Greeting {
      text!: string;
    }
    registerDecorator({
      name: 'isPolite',
      target: Greeting,
      propertyName: 'text',
      async: true,
      options: { message: 'must be polite' },
      validator: { validate: async (text: unknown) => text !== 'oi' },
    });
    const typed = new TypedConfigs([typedConfig('greeting', Greeting)]);
    const source = await FakeConfigSource.begin({ greeting: { text: 'good day' } }, typed);
    expect(await source.publish({ greeting: { text: 'oi' } })).toBe('greeting.text: must be polite');
  });

  it('has decorators of class-validator: without any it is rejected, and a field without one has the type of its default', async () => {
    class Bare {
      size = 1;
    }
    class Half {
      @IsInt() size = 1;
      name = '';
      isOn = true;
      hosts = ['a'];
      pool = { size: 1 };
    }
    expect(() => checkDecorators(typedConfig('a', Bare))).toThrow('Bare accepts anything');
    const typed = new TypedConfigs([typedConfig('a', Half)]);
    const source = await FakeConfigSource.begin(
      { a: { name: 15, isOn: 'False', hosts: ['b'], pool: { size: 2 } } },
      typed,
    );
    expect({ ...typed.of(source.current, typedConfig('a', Half)) }).toEqual({
      size: 1,
      name: '15',
      isOn: false,
      hosts: ['b'],
      pool: { size: 2 },
    });
    expect(await source.publish({ a: { name: {}, isOn: 'maybe', hosts: 'b', pool: 2 } })).toBe(
      'a.name: must be a string; a.isOn: must be true or false; a.hosts: must be a list; a.pool: must be a section',
    );
  });

  it('keeps a value that its validators accept, whatever its default is, and declares only what they state', async () => {
    class Mixed {
      @IsIn([1, 2, 'auto']) workers: unknown = 1;
      @IsIn([false, 'include']) credentials: unknown = 'include';
      @IsIn(['1', '2']) tier: unknown = '1';
      @Max(9) size: unknown = 1;
      @IsOptional() isOn: unknown = true;
      label = 'a';
    }
    const declared = typedConfig('a', Mixed);
    const typed = new TypedConfigs([declared]);
    const source = await FakeConfigSource.begin({ a: { workers: 'auto', credentials: false, tier: '2' } }, typed);
    expect(typed.of(source.current, declared)).toMatchObject({ workers: 'auto', credentials: false, tier: '2' });
    await source.publish({ a: { workers: '2', credentials: 'false', size: '5', isOn: 'false' } });
    expect(typed.of(source.current, declared)).toMatchObject({ workers: 2, credentials: false, size: 5, isOn: false });
    expect(await source.publish({ a: { label: false } })).toContain('a.label: must be a string');
    const types = keysOfSchema(keySchemaOfClass(Mixed), '').flatMap(({ name, type }) => (type ? { name, type } : []));
    expect(types).toEqual([{ name: 'tier', type: 'string' }]);
  });

  it('does not let an excluded number pass as a string', async () => {
    class Pool {
      @IsNotIn([0]) size: unknown = 1;
      @IsNotIn(['root']) user: unknown = 'app';
    }
    const declared = typedConfig('a', Pool);
    const typed = new TypedConfigs([declared]);
    const source = await FakeConfigSource.begin({ a: { size: '5', user: '7' } }, typed);
    expect(typed.of(source.current, declared)).toMatchObject({ size: 5, user: '7' });
    await source.publish({ a: { size: 'auto' } });
    expect(typed.of(source.current, declared)).toMatchObject({ size: 'auto' });
    expect(await source.publish({ a: { size: '0' } })).toContain('a.size');
  });

  it('must be declared before it is read', async () => {
    const config = new LiveConfigService(await FakeConfigSource.begin({}), new TypedConfigs([]));
    expect(() => config.typed(DatabaseConfig)).toThrow(
      'DatabaseConfig is in no CorralModule.forFeature([DatabaseConfig])',
    );
    expect(() => config.typed(Pool)).toThrow(
      "Pool needs @ConfigClass('path'), or to be given as typedConfig('path', Pool)",
    );
  });

  it('may serve several paths', async () => {
    const [main, replica] = [typedConfig('main', Pool), typedConfig('replica', Pool)];
    const typed = new TypedConfigs([main, replica]);
    const source = await FakeConfigSource.begin({ main: { sizeMax: 1 }, replica: { sizeMax: 2 } }, typed);
    const config = new LiveConfigService(source, typed);
    expect([config.typed(main).sizeMax, config.typed(replica).sizeMax]).toEqual([1, 2]);
  });
});
