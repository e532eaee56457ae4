import type { TestPlatform } from '@corral/platform/testing';
import { afterAll, afterEach, beforeAll, beforeEach } from '@jest/globals';
import type { HttpApi } from './http-api.js';
import { TokenFile } from './token-file.js';
import { VirtualStage } from './virtual-stage.js';

export const HOUR_MS = 3_600_000;

const TEAM = { role: 'writer', namespace: 'shop', services: 'shop-', locks: 'shop-', failover: 'shop-' };

/** Platforms read the token file this often. */
const TOKEN_FILE_MS = 1000;

export interface TwoPlatformsOptions {
  /**
   * The tests of the block share one cluster, so none of them may inject a fault into its members or platforms. Each test gets a
   * `namespace` of its own, because Corral remembers the release numbers and secret keys of a deleted application.
   */
  readonly isShared?: boolean;
}

/** Two platforms, called with an ordinary team's token. By default, each test of the enclosing block gets a new cluster. */
export class TwoPlatforms {
  /** The namespace in which the team may write. */
  namespace = 'shop';
  stage!: VirtualStage;
  tokens!: TokenFile;
  platforms!: readonly [TestPlatform, TestPlatform];
  /** With the token `team`. */
  apis!: readonly [HttpApi, HttpApi];

  constructor(environment: Readonly<Record<string, string>> = {}, { isShared = false }: TwoPlatformsOptions = {}) {
    const [before, after] = isShared ? [beforeAll, afterAll] : [beforeEach, afterEach];
    before(async () => {
      this.stage = new VirtualStage();
      this.tokens = new TokenFile([
        { name: 'team', grants: [TEAM] },
        { name: 'colleague', grants: [TEAM] },
        { name: 'root', grants: [{ role: 'admin', namespace: '*', services: '*', locks: '*', failover: '*' }] },
      ]);
      const options = { environment: { CORRAL_PLATFORM_AUTH_TOKEN_FILE: this.tokens.path, ...environment } };
      const { cluster } = this.stage;
      this.platforms = [await cluster.startPlatform(options), await cluster.startPlatform(options)];
      this.apis = [this.as('team', 0), this.as('team', 1)];
    });

    let testCount = 0;
    if (isShared) beforeEach(() => this.#moveTo(`shop-${++testCount}`));

    after(async () => {
      await this.stage.stop();
      this.tokens.remove();
    });
  }

  async #moveTo(namespace: string): Promise<void> {
    this.namespace = namespace;
    this.tokens.add(...['team', 'colleague'].map((name) => ({ name, grants: [{ ...TEAM, namespace }] })));
    await this.stage.sleep(TOKEN_FILE_MS);
  }

  as(token: string, platform: 0 | 1 = 0): HttpApi {
    return this.stage.http(this.platforms[platform].url, token);
  }

  /** Virtual milliseconds from now until the promise settles. */
  async timeOf(promise: Promise<unknown>): Promise<number> {
    const startMs = this.stage.clock.nowMs();
    await this.stage.wait(promise);
    return this.stage.clock.nowMs() - startMs;
  }
}
