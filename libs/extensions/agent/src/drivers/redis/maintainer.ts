import type { Condition, Duty } from '@corral/failover';
import type { DriverContext } from '../../driver.js';
import type { Finding } from '../../findings.js';
import { DiskProbe } from '../../tools/storage.js';
import type { Follower } from './follower.js';
import { DENIED, Probe } from './probe.js';
import { SETTINGS, type Settings } from './profile.js';
import { acknowledgementsOf, ownFindings, whyWritesAreRefused } from './readiness.js';
import { isDenied } from './redis-cli.js';
import type { RedisServer } from './server.js';
import type { StandbyUsers } from './standby-users.js';

export interface MaintainerDependencies {
  readonly server: RedisServer;
  readonly users: StandbyUsers;
  readonly follower: Follower;
  readonly context: DriverContext;
  /** Called with the settings of each round. */
  readonly onSettings: (settings: Settings) => void;
}

/** Repairs what belongs to the agent, and reports what belongs to the operator. A wrong role is for `inspect` to find. */
export class Maintainer {
  readonly #dependencies: MaintainerDependencies;
  readonly #probe: Probe;
  readonly #disk = new DiskProbe();

  constructor(dependencies: MaintainerDependencies) {
    this.#dependencies = dependencies;
    this.#probe = new Probe(dependencies.server);
  }

  async maintain(duty: Duty, signal: AbortSignal): Promise<Condition> {
    try {
      return await this.#round(duty, signal);
    } catch (error) {
      if (signal.aborted || !isDenied(error)) throw error;
      return { unready: DENIED };
    }
  }

  stop(): void {
    this.#probe.stop();
  }

  async #round(duty: Duty, signal: AbortSignal): Promise<Condition> {
    const { context, follower, onSettings, server, users } = this.#dependencies;
    const repaired = (what: string): void => context.logger('warn', `restored ${what}`, { id: context.id });
    const info = await server.sameProcess(signal);
    if (info.isPrimary !== (duty.role === 'primary')) return { unready: `Redis is not running as a ${duty.role}` };
    const settings = await server.cli.settings(SETTINGS, signal);
    onSettings(settings);
    if (settings['replica-read-only'] !== 'yes') {
      await server.cli.run(['CONFIG', 'SET', 'replica-read-only', 'yes'], signal);
      repaired('replica-read-only');
    }
    const probed = this.#probe.poll(duty);
    if (!info.isPrimary) {
      if (info.isAofOn) await this.#disk.untilAnswered([(await server.cli.settings(['dir'], signal)).dir], signal);
      if (await follower.repair(settings, signal)) repaired('masteruser and masterauth');
      // One of the serving peers is the primary that would fail.
      const survivorCount = Math.max(0, duty.peers.filter(({ isServing }) => isServing).length - 1);
      return conditionOf([...ownFindings({ info, settings }, survivorCount), ...probed]);
    }
    if (await users.repair(signal)) repaired("the standbys' ACL users");
    const clients = await server.cli.lines(['CLIENT', 'LIST', 'TYPE', 'replica'], signal);
    const { acknowledgingCount, notSynchronous } = acknowledgementsOf(info, clients);
    return {
      ...conditionOf([...ownFindings({ info, settings }), ...probed]),
      acknowledgingCount,
      refusesWrites: whyWritesAreRefused({ info, settings }),
      notSynchronous: context.synchronousCount > 0 ? notSynchronous : undefined,
    };
  }
}

function conditionOf(findings: readonly Finding[]): Condition {
  const cause = findings.find(({ kind }) => kind === 'unready');
  const warnings = findings.filter((each) => each !== cause).map(({ text }) => text);
  return { unready: cause?.text, warnings: warnings.length > 0 ? warnings : undefined };
}
