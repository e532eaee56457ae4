import { describeScope, readTextLevels, ScopeReader } from '@corral/live-config/internal';
import { Inject, Injectable } from '@nestjs/common';
import { PLATFORM_CONFIG } from '../../../core/core.tokens.js';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import { SECRETS, type Secrets } from '../../../core/security/secrets.js';
import type { PlatformConfig } from '../../../core/settings/load-platform-configuration.js';
import type { FeedTarget } from '../../../features/config/subscriptions/config-feeds.js';
import { numbersOf } from '../../../features/config/subscriptions/hosted-watch.js';
import { ReleaseKeys } from './release-keys.js';

/** Each named caller has a view of its own. Those that get a release within this time share its keys. */
const SHARED_MS = 60_000;

/** Reads the keys of releases, which never change. */
@Injectable()
export class ReleaseLoader {
  readonly #reader: ScopeReader;
  readonly #recent = new Map<string, Promise<ReleaseKeys>>();

  constructor(
    private readonly ensemble: Ensemble,
    @Inject(PLATFORM_CONFIG) private readonly config: PlatformConfig,
    @Inject(SECRETS) private readonly secrets: Secrets,
  ) {
    this.#reader = new ScopeReader(ensemble.client, config.configRoot);
  }

  load(target: FeedTarget, revision: string): Promise<ReleaseKeys> {
    const key = `${describeScope(target)} ${revision} ${target.masksSecrets}`;
    let loading = this.#recent.get(key);
    if (loading === undefined) {
      this.#recent.set(key, (loading = this.#read(target, revision)));
      const forget = (): void => void this.#recent.delete(key);
      loading.then(() => this.ensemble.clock.background.setTimeout(forget, SHARED_MS), forget);
    }
    return loading;
  }

  async #read({ application, masksSecrets, namespace }: FeedTarget, revision: string): Promise<ReleaseKeys> {
    const { defaultsRelease, release } = numbersOf(revision);
    const reading = { keys: this.secrets.keys, masksSecrets: masksSecrets === true, signal: this.ensemble.deadline() };
    const scopes = await Promise.all([
      readTextLevels(this.#reader, { namespace }, defaultsRelease, reading),
      readTextLevels(this.#reader, { namespace, application }, release, reading),
    ]);
    return new ReleaseKeys(revision, `${namespace}/${application}`, scopes, this.config.consulDataFormat);
  }
}
