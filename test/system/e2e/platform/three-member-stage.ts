import { ProcessEnsemble, type ServerKind } from '../../../harness/index.js';
import { Stage } from './stage.js';

/** Three members. The test's client is at the leader, and the platforms are at the followers in turn. */
export class ThreeMemberStage extends Stage {
  readonly #ensemble: ProcessEnsemble;
  readonly #followers: readonly number[];

  private constructor(ensemble: ProcessEnsemble, leader: number) {
    super(ensemble.server(leader));
    this.#ensemble = ensemble;
    this.#followers = ensemble.ids.filter((id) => id !== leader);
  }

  static async start(kind: ServerKind): Promise<ThreeMemberStage> {
    const ensemble = await ProcessEnsemble.start({ kinds: [kind, kind, kind] });
    return new ThreeMemberStage(ensemble, await ensemble.leader());
  }

  protected override connectOfPlatform(index: number): string {
    return `127.0.0.1:${this.#ensemble.clientPort(this.#followers[index % this.#followers.length]!)}`;
  }

  override async stop(): Promise<void> {
    await super.stop();
    await this.#ensemble.stop();
  }
}
