import { afterAll, expect } from '@jest/globals';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Body } from '../support/http-api.js';
import { TwoPlatforms, type TwoPlatformsOptions } from '../support/two-platforms.js';
import { CONSUL_ON, ConsulCaller, type ConsulReply } from './consul-caller.js';

/** The indexes of a simulated ensemble fit into a double. */
export interface KvEntry {
  readonly Key: string;
  readonly Value: string | null;
  readonly CreateIndex: number;
  readonly ModifyIndex: number;
}

export const yaml = (content: string, name = 'main'): object => ({ name, format: 'yaml', content });

/** This stage has two platforms that serve Consul's API and can encrypt, and a team's client for each. */
export class KeyStage {
  readonly two: TwoPlatforms;
  readonly first: ConsulCaller;
  readonly second: ConsulCaller;

  constructor(options?: TwoPlatformsOptions) {
    const directory = mkdtempSync(join(tmpdir(), 'corral-consul-keys-'));
    writeFileSync(join(directory, 'keys'), `1:${Buffer.alloc(32, 7).toString('base64')}`);
    afterAll(() => rmSync(directory, { recursive: true }));
    this.two = new TwoPlatforms({ ...CONSUL_ON, CORRAL_PLATFORM_CONFIG_KEY_FILE: join(directory, 'keys') }, options);
    [this.first, this.second] = [new ConsulCaller(this.two), new ConsulCaller(this.two, { platform: 1 })];
  }

  /** Calls Corral's own API about an application of the team as an admin. */
  readonly config = async (path: string, body?: object, method = body ? 'POST' : 'GET'): Promise<Body> => {
    const reply = await this.two
      .as('root')
      .send(method, `/v1/config/namespaces/${this.two.namespace}/applications/${path}`, body);
    expect(reply.status < 300 ? 'accepted' : reply.body).toBe('accepted');
    return reply.body;
  };

  readonly publish = (changes: object[], application = 'till', more: object = {}): Promise<Body> =>
    this.config(`${application}/releases`, { changes, ...more });

  readonly set = async (key: string, value: string, caller = this.first): Promise<void> => {
    expect((await caller.put(`kv/${key}`, value)).text).toBe('true');
  };

  readonly remove = (path: string, caller = this.first): Promise<ConsulReply> =>
    this.two.stage.wait(caller.start(`kv/${path}`, 'DELETE'));

  /** Each operation is a verb, a key, and perhaps a value and further fields. */
  readonly transact = (
    operations: readonly (readonly [string, string, (Buffer | string)?, object?])[],
    caller = this.first,
  ): Promise<ConsulReply> =>
    caller.put(
      'txn',
      operations.map(([Verb, Key, value = '', more]) => ({
        KV: { Verb, Key, Value: Buffer.from(value).toString('base64'), ...more },
      })),
    );

  /** Reads through the second platform, because the first one writes. */
  readonly entries = async (path: string, caller = this.second): Promise<KvEntry[]> => {
    const { status, text } = await caller.get(`kv/${path}`);
    return status === 404 ? [] : (JSON.parse(text) as KvEntry[]);
  };

  readonly values = async (prefix: string, caller = this.second): Promise<Record<string, string>> =>
    Object.fromEntries(
      (await this.entries(`${prefix}?recurse`, caller)).map(({ Key, Value }) => [Key, atob(Value ?? '')]),
    );
}
