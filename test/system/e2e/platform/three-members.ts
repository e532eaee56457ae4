/** An ensemble of three members with a platform at each follower, which suites of one file share. */
import { afterAll, beforeAll } from '@jest/globals';
import { Client } from '@corral/client';
import { type ServerKind, ProcessEnsemble } from '../../../harness/index.js';
import { HttpApi } from '../../../virtual/contract/support/http-api.js';
import { ANY_PORTS, PlatformProcess } from './platform-process.js';

/** The ensemble starts before the first test, and stops after the last one. */
export class ThreeMembers {
  ensemble!: ProcessEnsemble;
  /** This client is connected to the leader. */
  client!: Client;
  readonly platforms: PlatformProcess[] = [];
  readonly apis: HttpApi[] = [];

  constructor(readonly kind: ServerKind) {
    beforeAll(async () => {
      this.ensemble = await ProcessEnsemble.start({ kinds: [kind, kind, kind] });
      const leader = await this.ensemble.leader();
      for (const id of this.ensemble.ids) if (id !== leader) await this.startPlatform(id);
      this.apis.push(...this.platforms.map(({ url }) => new HttpApi(url)));
      this.client = await Client.connect(`127.0.0.1:${this.ensemble.clientPort(leader)}`);
      // This call warms up the platform, whose first answer waits for the OpenAPI document for longer than a short lease lasts.
      await this.apis[0]!.get('/v1/locks');
    }, 120_000);

    afterAll(async () => {
      await this.client?.close();
      await Promise.all(this.platforms.map((platform) => platform.stop('SIGKILL')));
      await this.ensemble?.stop();
    });
  }

  async startPlatform(member: number): Promise<PlatformProcess> {
    const platform = await PlatformProcess.start({
      commandLine: ['platform', '--server', `127.0.0.1:${this.ensemble.clientPort(member)}`],
      environment: ANY_PORTS,
    });
    this.platforms.push(platform);
    return platform;
  }
}
