import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { until } from '../../../harness/until.js';
import { type Installation, postgres, readAll } from './databases.js';
import { type DebianServer, settingLines } from './debian-server.js';
import { makeOwnedDirectory } from './host.js';
import { asDatabaseUser, run, signalAll } from './processes.js';

const RECOVERY_MS_MAX = 600_000;
/** What the network between the servers and the repository adds to each command. 103 is pgBackRest's code for a repository that it cannot read. */
const CONDITIONS = { working: '', slow: 'sleep 0.5', failing: 'exit 103' };

/** A pgBackRest repository that all servers share. */
export class Archive {
  readonly #installation: Installation;
  readonly #home: string;

  constructor(installation: Installation, home: string) {
    this.#installation = installation;
    this.#home = makeOwnedDirectory(join(home, 'pgbackrest'));
    const options = {
      'repo1-path': join(this.#home, 'repository'),
      'lock-path': join(this.#home, 'locks'),
      'log-level-file': 'off',
      'compress-type': 'lz4',
      'repo1-bundle': 'y',
      'repo1-retention-full': 1,
      'start-fast': 'y',
    };
    const lines = Object.entries(options).map(([name, value]) => `${name}=${value}\n`);
    writeFileSync(join(this.#home, 'pgbackrest.conf'), `[global]\n${lines.join('')}`);
    this.set('working');
  }

  set(condition: keyof typeof CONDITIONS): void {
    writeFileSync(join(this.#home, 'condition'), CONDITIONS[condition]);
  }

  settingsOf({ data }: DebianServer): Record<'archive_mode' | 'archive_command' | 'restore_command', string> {
    const command = `. ${this.#home}/condition; ${this.#command(data).join(' ')}`;
    return {
      archive_mode: 'on',
      archive_command: `${command} archive-push %p`,
      restore_command: `${command} archive-get %f "%p"`,
    };
  }

  /** Takes the only base backup. */
  async backUp({ data, directory, port }: DebianServer): Promise<void> {
    const login = [`--pg1-socket-path=${directory}`, `--pg1-port=${port}`, '--pg1-user=postgres'];
    await run(asDatabaseUser(...this.#command(data), ...login, 'stanza-create'));
    await run(asDatabaseUser(...this.#command(data), ...login, '--type=full', 'backup'));
  }

  /** Restores the backup with pgBackRest's default target, and returns the ids of the writes. @throws if the server does not finish its recovery */
  async restore(port: number): Promise<number[]> {
    const directory = join(this.#home, 'restored');
    await rm(directory, { recursive: true, force: true, maxRetries: 5 });
    const [data, log] = [join(makeOwnedDirectory(directory), 'data'), join(directory, 'log')];
    await run(asDatabaseUser(...this.#command(data), `--tablespace-map-all=${directory}/tablespace`, 'restore'));
    // Debian keeps the configuration outside the backup. This one does not archive, so the check leaves the repository unchanged.
    const settings = { port, listen_addresses: '127.0.0.1', unix_socket_directories: '', hot_standby: 'off' };
    appendFileSync(join(data, 'postgresql.conf'), settingLines({ ...settings, shared_buffers: '16MB', fsync: 'off' }));
    appendFileSync(join(data, 'pg_hba.conf'), 'host all postgres 127.0.0.1/32 trust\n');
    try {
      const start = [join(this.#installation.bin, 'pg_ctl'), 'start', '-D', data, '-l', log];
      // The log says why it failed.
      await run(asDatabaseUser(...start)).catch(() => undefined);
      const look = async (): Promise<string> => readFileSync(log, 'utf8');
      const isOver = (text: string): boolean => /ready to accept connections|database system is shut down/.test(text);
      const text = await until('the recovery ends', look, isOver, RECOVERY_MS_MAX);
      if (!text.includes('ready to accept connections'))
        throw new Error(`the restored server stopped: ${/(FATAL|PANIC).*/.exec(text)?.[0] ?? text.slice(-500)}`);
      return await readAll(postgres, port);
    } finally {
      this.stop();
    }
  }

  /** Stops the restored server. An immediate shutdown releases its shared memory. */
  stop(): void {
    signalAll(postgres.pids(join(this.#home, 'restored')).slice(0, 1), 'SIGQUIT');
  }

  #command(data: string): string[] {
    return [
      this.#installation.pgbackrest,
      `--config=${this.#home}/pgbackrest.conf`,
      '--stanza=main',
      `--pg1-path=${data}`,
    ];
  }
}
