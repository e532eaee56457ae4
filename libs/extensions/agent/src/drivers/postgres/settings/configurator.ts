import type { Standbys } from '@corral/failover';
import { waitFor } from '../../../tools/processes.js';
import { literal } from '../server/connections.js';
import type { Parts } from '../parts.js';
import { assignmentsFor, type Intent, safeguardsFor, synchronousNames } from './settings.js';

const RELOAD_MS_MAX = 5000;

/** Keeps a server's settings at what the driver intends. */
export class Configurator {
  readonly #parts: Parts;
  #intent: Intent | undefined;
  /** The standbys that the server was seen to use. */
  #confirmed: Standbys | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** The settings that the driver intends. They are absent until the agent has first changed the server. */
  get intent(): Intent | undefined {
    return this.#intent;
  }

  /** Whether a primary with this running value is known to wait for the intended standbys. */
  isEnforcing(names: string): boolean {
    const { role, standbys } = this.#intent ?? {};
    return (
      role === 'primary' &&
      standbys !== undefined &&
      standbys.synchronousCount > 0 &&
      names === synchronousNames(standbys)
    );
  }

  /** A standby names synchronous standbys too, so that one that is promoted by hand acknowledges nothing. */
  get asStandby(): Intent {
    return { role: 'standby', standbys: { synchronousCount: this.#parts.context.synchronousCount, acknowledging: [] } };
  }

  /** Records the intent without writing any file. This is for a stopped server, whose disk may be full. */
  intend(intent: Intent): void {
    this.#intent = intent;
  }

  /** Writes the intent to the settings file, reloads the server if the file has changed, and returns whether it has. */
  apply(intent: Intent): boolean {
    const { data, server } = this.#parts;
    const { local, settings } = data.options;
    this.#intent = intent;
    const facts = { settings, port: local.port, present: data.autoConf, version: data.version };
    const isChanged = data.assign(assignmentsFor(intent, facts));
    if (isChanged) server.reload();
    return isChanged;
  }

  /**
   * Waits until the server uses these standbys. Each process reads the setting on its own, and an error elsewhere in the files makes all of
   * them ignore it.
   */
  async confirm(standbys: Standbys, signal: AbortSignal): Promise<void> {
    const names = standbys.acknowledging.map(literal).join(', ');
    const sql = `select current_setting('synchronous_standby_names') = ${literal(synchronousNames(standbys))}
      and not exists (select from pg_stat_replication where sync_priority > 0 and application_name <> all (array[${names}]::text[]))`;
    if (!(await waitFor(async () => (await this.#parts.connections.ask(sql, signal)) === 't', signal, RELOAD_MS_MAX)))
      throw new Error('PostgreSQL does not apply synchronous_standby_names; look for an error in its configuration');
    this.#confirmed = standbys;
  }

  /** Returns safe values for the running settings that are unsafe and can be changed without a restart. */
  #repairsFor(running: Readonly<Record<string, string>>): Record<string, string> {
    const repairs = safeguardsFor(this.#parts.context.synchronousCount).flatMap(({ isUnsafe, name, repair }) => {
      const value = running[name];
      return repair !== undefined && value !== undefined && isUnsafe(value) ? [[name, repair] as const] : [];
    });
    return Object.fromEntries(repairs);
  }

  /** Restores the settings that something else has changed, in the file or among these running settings. */
  repair(running: Readonly<Record<string, string>>): void {
    const { context, data, server } = this.#parts;
    const before = data.autoConf;
    const isRepaired = data.assign(this.#repairsFor(running));
    if (!(this.#intent !== undefined && this.apply(this.#intent)) && !isRepaired) return;
    const settings = [...data.autoConf].flatMap(([name, value]) => (before.get(name) === value ? [] : name));
    context.logger('warn', 'restored settings that something else had changed', { settings: settings.join(',') });
    server.reload();
  }

  /**
   * Restores synchronous replication if it was switched off, and returns whether it was. The method runs at each inspection of a primary,
   * because every moment without synchronous standbys can lose writes.
   */
  guardCommits(names: string): boolean {
    const { role, standbys } = this.#intent ?? {};
    if (role !== 'primary' || standbys === undefined || standbys.synchronousCount === 0) return false;
    const running = { synchronous_commit: this.#parts.data.autoConf.get('synchronous_commit') ?? 'on' };
    const hasOtherNames = this.#confirmed === standbys && names !== synchronousNames(standbys);
    const isUnprotected = hasOtherNames || Object.keys(this.#repairsFor(running)).length > 0;
    try {
      this.repair(running);
      if (isUnprotected) this.#parts.server.reload();
    } catch {
      // `maintain` reports what remains wrong.
    }
    return isUnprotected;
  }
}
