import type { TestPlatform } from '@corral/platform/testing';
import { afterEach, beforeEach } from '@jest/globals';
import type { HttpApi } from './http-api.js';
import { TokenFile } from './token-file.js';
import { VirtualStage } from './virtual-stage.js';

export const HOUR_MS = 3_600_000;

const TEAM = { role: 'writer', namespace: 'shop', services: 'shop-', locks: 'shop-', failover: 'shop-' };

/** A new cluster for each test of the enclosing block: two platforms, called with an ordinary team's token. */
export class TwoPlatforms {
  stage!: VirtualStage;
  tokens!: TokenFile;
  platforms!: readonly [TestPlatform, TestPlatform];
  /** With the token `team`. */
  apis!: readonly [HttpApi, HttpApi];

  constructor(environment: Readonly<Record<string, string>> = {}) {
    beforeEach(async () => {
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

    afterEach(async () => {
      await this.stage.stop();
      this.tokens.remove();
    });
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
