/** The Redis driver with real servers. The tests take the library's steps themselves, except for one group with agents. */
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  appendFileSync,
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, expect, it } from '@jest/globals';
import { type Driver, readAgentConfig } from '@corral/agent';
import { Client } from '@corral/client';
import { type Condition, Failover, type GroupStatus } from '@corral/failover';
import { startCorral, takeFreePorts } from '../../harness/index.js';
import { describeWith } from '../../harness/requirements.js';
import { until } from '../../harness/until.js';
import { CORRAL } from './harness/cluster.js';
import { PASSWORD, redis, redisConnection } from './harness/databases.js';
import { makeHome, makeHostDirectory, PORTS } from './harness/host.js';
import { Daemon, isRefused, signalAll } from './harness/processes.js';

const VALKEY = process.env['CORRAL_VALKEY'] ?? '/opt/corral-valkey/bin';
const needsValkey = (): string | undefined => (existsSync(VALKEY) ? undefined : `${VALKEY} is missing`);
const needsRoot = (): string | undefined => (process.getuid?.() === 0 ? undefined : 'it requires root');
const signal = AbortSignal.timeout(1_200_000);
const home = makeHome();
const servers: Server[] = [];
let serverCount = 0;

/** A server's files, its driver, and an administrator. */
class Server {
  readonly id = `db-${++serverCount}`;
  readonly directory = makeHostDirectory(home, this.id);
  readonly section: { readonly server?: string };
  readonly driver: Driver;
  readonly drivers: Driver[] = [];
  password = PASSWORD;

  constructor(
    readonly port: number,
    lines: readonly string[],
    section: object,
  ) {
    this.section = { ...redis.prepare(this.directory, port), ...section };
    appendFileSync(this.path('redis.conf'), `${lines.join('\n')}\n`);
    this.driver = this.driverWith({});
  }

  static async create(lines: readonly string[] = [], section: object = {}): Promise<Server> {
    const [port = 0] = await takeFreePorts(PORTS, 1);
    servers.push(new Server(port, lines, section));
    return servers.at(-1)!;
  }

  get address(): string {
    return `127.0.0.1:${this.port}`;
  }

  path(name: string): string {
    return join(this.directory, name);
  }

  driverWith(change: object): Driver {
    const config = {
      id: this.id,
      address: this.address,
      sessionTimeoutMs: 30_000,
      redis: { ...this.section, ...change },
    };
    writeFileSync(this.path('agent.yaml'), JSON.stringify(config));
    this.drivers.push(readAgentConfig(this.path('agent.yaml'), { driver: 'redis', group: 'db', logger() {} }).driver);
    return this.drivers.at(-1)!;
  }

  async startByHand(): Promise<void> {
    const { gid, uid } = statSync(this.directory);
    execFileSync(this.section.server ?? 'redis-server', [this.path('redis.conf'), '--daemonize', 'yes'], { gid, uid });
    await this.replies('PING', '+PONG');
  }

  async kill(): Promise<void> {
    signalAll(redis.pids(this.directory), 'SIGKILL');
    await until('it refuses connections', () => isRefused(this.port), Boolean);
  }

  /** Resolves with the reply to the last command. */
  async call(...commands: string[]): Promise<string> {
    const { call, close } = redisConnection(this.port);
    let reply: string[] = [];
    try {
      for (const command of [`AUTH ${JSON.stringify(this.password)}`, ...commands]) reply = await call(command);
    } finally {
      close();
    }
    return reply.join(' ');
  }

  replies(command: string, part: string): Promise<string> {
    return until(
      `${command} gives ${part}`,
      () => this.call(command),
      (reply) => reply.includes(part),
    );
  }

  maintain(role: 'primary' | 'standby'): Promise<Condition> {
    return this.driver.maintain!({ role, peers: [] }, signal);
  }

  shows(role: 'primary' | 'standby', fits: (condition: Condition) => boolean): Promise<Condition> {
    return until(`the condition of the ${role} fits`, () => this.maintain(role), fits);
  }

  async follow({ address, id }: Server): Promise<void> {
    const active = { id, address, timeline: 1, isKnown: true };
    await this.driver.demote({ isGraceful: false }, signal);
    await this.driver.rejoin?.(active, signal);
    await this.driver.follow?.(active, signal);
    await until(
      'it streams',
      () => this.driver.inspect!('standby', signal),
      ({ isStreaming }) => isStreaming === true,
    );
  }
}

async function startPair(lines: readonly string[], section: object = {}): Promise<[Server, Server]> {
  const [primary, standby] = [await Server.create(lines, section), await Server.create(lines, section)];
  for (const { driver } of [primary, standby]) await driver.check();
  await primary.driver.detach?.(signal);
  await primary.driver.promote({ timeline: 1, standbys: { synchronousCount: 1, acknowledging: [standby.id] } }, signal);
  await primary.call('SADD writes 1');
  await standby.follow(primary);
  return [primary, standby];
}

const findingsOf = async (driver: Driver): Promise<string> =>
  (await driver.examine!()).map(({ kind, text }) => `${kind}: ${text}`).join('\n');

afterEach(async () => {
  for (const server of servers.splice(0)) {
    for (const driver of server.drivers) await driver.close?.();
    await server.kill();
  }
});
afterAll(() => rmSync(home, { recursive: true, maxRetries: 5 }));

describeWith('the examination of Redis', [redis.whyMissing], () => {
  it('refuses a Redis that is down, has another password, or takes writes as a replica', async () => {
    const server = await Server.create(['replica-read-only no', 'rename-command REPLICAOF ""']);
    const check = (change: object): Promise<void> => server.driverWith(change).check();
    await expect(check({ cli: 'no-such-cli' })).rejects.toThrow('no-such-cli is not in PATH');
    await expect(check({ configFile: undefined })).rejects.toThrow(
      /Connection refused.*start it, or set redis.configFile/,
    );
    await expect(check({})).rejects.toThrow('unsafe Redis setting replica-read-only no');
    await server.startByHand();
    await expect(check({})).rejects.toThrow(/cannot run .*REPLICAOF[^]*unsafe Redis setting replica-read-only no/i);
    await expect(check({ passwordFile: undefined })).rejects.toThrow('check redis.passwordFile');
    writeFileSync(server.path('password'), 'another\n');
    await expect(check({})).rejects.toThrow('check redis.passwordFile');
  });

  it('changes nothing, and lists what adoption changes and what a failover would lose', async () => {
    const primary = await Server.create(['user shop on >x +@all']);
    const lines = [`replicaof 127.0.0.1 ${primary.port}`, `masterauth ${JSON.stringify(PASSWORD)}`, 'maxmemory 1gb'];
    const replica = await Server.create(lines);
    const files = readdirSync(primary.directory);
    expect(await findingsOf(primary.driver)).toMatch(/^change: Redis is not running/m);
    expect([readdirSync(primary.directory), await isRefused(primary.port)]).toEqual([files, true]);
    for (const server of [primary, replica]) await server.startByHand();
    await replica.replies('ROLE', 'connected');
    const state = () => Promise.all([primary.call('ACL USERS'), replica.call('CONFIG GET masteruser')]);
    const before = await state();
    expect(await findingsOf(primary.driver)).toMatch(/^change: as the primary it gets an ACL user/m);
    const found = await findingsOf(replica.driver);
    expect(found).toMatch(/^warning: maxmemory is 1073741824 here and unlimited on the primary/m);
    expect(found).toMatch(/^unready: ACL users .*: shop;/m);
    expect(found).toMatch(/^change: masteruser becomes/m);
    expect([await state(), existsSync(replica.path('state.json'))]).toEqual([before, false]);
  });
});

describeWith('an agent that is root', [redis.whyMissing, needsRoot], () => {
  const pidOf = (server: Server): number => redis.pids(server.directory)[0]!;

  it("runs Redis as the owner of its directory, with that user's groups and home", async () => {
    const server = await Server.create(['set-proc-title no']);
    await server.driver.check();
    const { uid } = statSync(server.directory);
    const [name = '', , , , , directory] = execFileSync('getent', ['passwd', `${uid}`], { encoding: 'utf8' }).split(
      ':',
    );
    const groups = execFileSync('id', ['-G', name], { encoding: 'utf8' }).trim().split(' ');
    const status = readFileSync(`/proc/${pidOf(server)}/status`, 'utf8');
    expect(uid).not.toBe(0);
    expect(status).toContain(`Uid:\t${uid}\t`);
    const actual = [/^Gid:\t(\d+)/m.exec(status)![1], ...(/^Groups:(.*)/m.exec(status)![1]!.match(/\d+/g) ?? [])];
    expect(new Set(actual)).toEqual(new Set(groups));
    expect(readFileSync(`/proc/${pidOf(server)}/environ`, 'utf8').split('\0')).toContain(`HOME=${directory}`);
  });

  it('stays root for data that belongs to root, with a warning, and otherwise only if asked', async () => {
    const server = await Server.create();
    await server.driverWith({ osUser: 'root' }).check();
    expect(statSync(`/proc/${pidOf(server)}`).uid).toBe(0);
    await server.kill();
    expect(await findingsOf(server.driver)).toMatch(/^warning: the agent starts Redis as root, .*appendonlydir/m);
    await server.driver.check();
    expect(statSync(`/proc/${pidOf(server)}`).uid).toBe(0);
    await expect(server.driverWith({ osUser: 'daemon' }).check()).rejects.toThrow('daemon has no access to');
    expect(await findingsOf(server.driverWith({ stateFile: 'new.json' }))).toMatch(/^warning: .* as root/m);
    const { gid, uid } = statSync(server.directory);
    for (const name of readdirSync(server.directory, { recursive: true }))
      chownSync(server.path(String(name)), uid, gid);
    expect(await findingsOf(server.driver)).toMatch(/^restart: Redis runs as root/m);
    const fresh = await Server.create();
    chmodSync(fresh.path('redis.conf'), 0o600);
    await expect(fresh.driver.check()).rejects.toThrow(/has no access to .*redis.conf/);
  });
});

function driftSuite(section: object): void {
  it('restores users, credentials and settings, and shows what it cannot repair', async () => {
    const acl = join(home, `users-${serverCount}.acl`);
    writeFileSync(acl, `user default on #${createHash('sha256').update(PASSWORD).digest('hex')} ~* &* +@all\n`);
    const [primary, standby] = await startPair([`aclfile ${acl}`], section);
    await standby.call('CONFIG SET masterauth wrong replica-read-only no');
    await primary.call('ACL LOAD');
    expect(await primary.call('ACL USERS')).toBe('default');
    expect(await primary.maintain('primary')).toMatchObject({ acknowledgingCount: 0 });
    await standby.maintain('standby');
    await primary.shows('primary', ({ acknowledgingCount }) => acknowledgingCount === 1);
    expect(await primary.call('SADD writes 2', 'WAIT 1 60000')).toBe(':1');
    expect(await standby.call('SADD writes 3')).toContain('READONLY');

    await standby.call('CONFIG SET maxmemory 1000');
    await standby.shows('standby', ({ unready }) => unready?.startsWith('maxmemory is 1000 here') === true);
    await standby.call('CONFIG SET maxmemory 0');
    await standby.shows('standby', ({ unready }) => unready === undefined);

    await standby.call('CONFIG SET masteruser default', 'CLIENT KILL TYPE master');
    await primary.shows('primary', ({ notSynchronous }) => notSynchronous !== undefined);
    await standby.maintain('standby');
    await primary.shows('primary', (seen) => seen.notSynchronous === undefined && seen.acknowledgingCount === 1);
  });

  it('reports stalled storage for as long as a failed snapshot makes the primary refuse writes', async () => {
    const [primary] = await startPair(['save 3600 1'], section);
    const waiting = async () => (await primary.driver.inspect!('primary', signal)).waiting;
    expect(await waiting()).toBeUndefined();
    const snapshot = join((await primary.call('CONFIG GET dir')).split(' ').at(-1)!, 'dump.rdb');
    rmSync(snapshot, { force: true });
    mkdirSync(snapshot);
    // Redis refuses a snapshot until it has reaped the child that sent the standby its copy.
    await primary.replies('BGSAVE', 'Background saving started');
    await primary.replies('SADD writes 2', 'MISCONF');
    expect(await waiting()).toEqual({ storage: 0n });
    await primary.call('CONFIG SET stop-writes-on-bgsave-error no');
    expect(await waiting()).toBeUndefined();
  });

  it('reports a standby whose snapshot has failed as unable to store, so that no primary steps down for it', async () => {
    const [, standby] = await startPair(['save 3600 1'], section);
    const problem = async () => (await standby.driver.inspect!('standby', signal)).storageProblem;
    expect(await problem()).toBeUndefined();
    const snapshot = join((await standby.call('CONFIG GET dir')).split(' ').at(-1)!, 'dump.rdb');
    rmSync(snapshot, { force: true });
    mkdirSync(snapshot);
    await standby.replies('BGSAVE', 'Background saving started');
    expect(await until('the snapshot has failed', problem, Boolean)).toContain('refuse writes');
  });

  it('follows a change of the password, in either order', async () => {
    const [primary, standby] = await startPair([], section);
    await primary.call('CONFIG SET requirepass changed', 'CLIENT KILL TYPE normal');
    primary.password = 'changed';
    expect(await primary.driver.inspect?.('primary', signal)).toEqual({});
    expect((await primary.maintain('primary')).unready).toContain('refuses the password');
    for (const server of [primary, standby]) writeFileSync(server.path('password'), 'changed\n');
    await standby.shows('standby', ({ warnings }) => String(warnings).includes('does not accept the new password'));
    await standby.call('CONFIG SET requirepass changed');
    standby.password = 'changed';
    await standby.shows('standby', ({ warnings }) => String(warnings).includes('could not log in after a restart'));
    await primary.shows('primary', ({ unready }) => unready === undefined);
    await primary.call('CLIENT KILL TYPE replica');
    expect(await primary.call('SADD writes 2', 'WAIT 1 60000')).toBe(':1');
    const { args, env, program } = primary.driver.emergencyStop;
    execFileSync(program, args, { env: { ...process.env, ...env } });
    expect(await primary.call('SADD writes 3')).toContain('READONLY');
  });

  it('stops a primary in an emergency without looking up its name', async () => {
    const server = await Server.create([], section);
    const driver = server.driverWith({ localAddress: `localhost:${server.port}` });
    await server.startByHand();
    await server.call('SADD writes 1');
    await driver.check();
    await driver.adopt!(signal);
    const emergencyStop = async () => (await driver.inspect!('primary', signal), driver.emergencyStop);
    const { args, env, program } = await until(
      'the stop has an address',
      emergencyStop,
      (tool) => !tool.args.includes('localhost'),
    );
    execFileSync(program, args, { env: { ...process.env, ...env } });
    expect(await server.call('SADD writes 2')).toContain('READONLY');
  });

  it('waits for a script, whose BUSY replies the watchdog can recognize', async () => {
    const [primary] = await startPair(['busy-reply-threshold 10'], section);
    const script = primary.call('EVAL "while true do end" 0');
    await primary.replies('PING', 'BUSY');
    const inspection = primary.driver.inspect!('primary', signal);
    const { args, busyText, env, program } = primary.driver.emergencyStop;
    // By this reply, the server has refused the driver's command, too.
    expect(await primary.call('PING')).toContain('BUSY');
    expect(spawnSync(program, args, { env: { ...process.env, ...env }, encoding: 'utf8' })).toMatchObject({
      status: 1,
      stderr: expect.stringContaining(busyText!),
    });
    await primary.call('SCRIPT KILL');
    await script;
    expect(await inspection).toMatchObject({ position: { timeline: 1 } });
  });

  it('claims nothing that a server got after REPLICAOF by hand, and keeps a copy of it', async () => {
    const [primary, standby] = await startPair([], section);
    await standby.call('REPLICAOF NO ONE', 'SADD writes 666');
    await expect(standby.driver.inspect?.('standby', signal)).rejects.toThrow('not running as a standby');
    expect(await standby.driver.detach?.(signal)).toMatchObject({ isStray: true, history: [{ timeline: 1 }] });
    await standby.follow(primary);
    expect([await standby.call('SMEMBERS writes'), standby.driver.divergedCopies?.().length]).toEqual(['1', 1]);

    const foreign = await Server.create([], section);
    await foreign.startByHand();
    await foreign.call('SADD writes 777');
    await primary.call(`CONFIG SET masterauth ${JSON.stringify(PASSWORD)}`, `REPLICAOF 127.0.0.1 ${foreign.port}`);
    await primary.replies('SMEMBERS writes', '777');
    expect(await primary.driver.detach?.(signal)).toBe('unknown');
    await standby.call('REPLICAOF 127.0.0.1 0');
    await expect(standby.driver.inspect?.('standby', signal)).rejects.toThrow('by hand');
  });
}

describeWith('the Redis driver', [redis.whyMissing], () => {
  driftSuite({});

  it('demotes an old primary that nothing else has stopped, also if that answers only later', async () => {
    const [primary, standby] = await startPair([]);
    await standby.driver.detach?.(signal);
    signalAll(redis.pids(primary.directory), 'SIGSTOP');
    await standby.driver.promote(
      { timeline: 2, standbys: { synchronousCount: 1, acknowledging: [primary.id] } },
      signal,
    );
    signalAll(redis.pids(primary.directory), 'SIGCONT');
    await primary.replies('SADD writes 2', 'READONLY');
    expect(await standby.call('SADD writes 3')).toBe(':1');
  });

  it('lets an old primary confirm no write after its standby has left, also if that agent restarts', async () => {
    const [primary, standby] = await startPair([]);
    const restarted = standby.driverWith({});
    await standby.driver.detach?.(signal);
    const write = primary.call('SADD writes 2').catch(() => 'disconnected');
    await restarted.check();
    await restarted.detach?.(signal);
    await restarted.promote({ timeline: 2, standbys: { synchronousCount: 1, acknowledging: [primary.id] } }, signal);
    expect(await write).not.toBe(':1');
    await primary.replies('SADD writes 3', 'READONLY');
  });

  it('trusts the append-only file of a crashed primary only if it has every write', async () => {
    const server = await Server.create();
    const { driver } = server;
    const crashAsPrimary = async (timeline: number, before: string[], after: string[] = []) => {
      await server.call(...before.map((setting) => `CONFIG SET ${setting}`));
      await driver.promote({ timeline, standbys: { synchronousCount: 1, acknowledging: [] } }, signal);
      expect(await server.call(...after.map((each) => `CONFIG SET ${each}`), `SADD writes ${timeline}`)).toBe(':1');
      await server.maintain('primary');
      await driver.inspect?.('primary', signal);
      await server.kill();
      return driver.detach?.(signal);
    };
    await driver.check();
    await driver.detach?.(signal);
    expect(await crashAsPrimary(1, [])).toBe('complete');
    // A full copy restarts the file in the same way. The delay keeps the rewrite running.
    expect(await crashAsPrimary(2, ['rdb-key-save-delay 600000000', 'appendonly no', 'appendonly yes'])).toBe(
      'unknown',
    );
    expect(await server.call('SMEMBERS writes')).toBe('1');
    expect(await crashAsPrimary(3, [], ['appendfsync everysec'])).toBe('unknown');
  });
});

describeWith('the Redis driver on Valkey', [redis.whyMissing, needsValkey], () => {
  const section = { server: join(VALKEY, 'valkey-server'), cli: join(VALKEY, 'valkey-cli') };
  driftSuite(section);

  it('copies to a standby over two channels', async () => {
    const [primary, standby] = await startPair(['dual-channel-replication-enabled yes'], section);
    expect(await standby.call('SMEMBERS writes')).toBe('1');
    expect(readFileSync(standby.path('state.json.log'), 'utf8')).toMatch(/dual.channel/i);
    expect(await primary.shows('primary', (seen) => seen.acknowledgingCount === 1)).toEqual({ acknowledgingCount: 1 });
  });
});

describeWith('a Redis group with agents', [redis.whyMissing], () => {
  it('is adopted without a failed write or a new copy, and never promotes a standby that was promoted by hand', async () => {
    const primary = await Server.create();
    const lines = [`replicaof 127.0.0.1 ${primary.port}`, `masterauth ${JSON.stringify(PASSWORD)}`];
    const [stray, standby] = [await Server.create(lines), await Server.create(lines)];
    for (const server of servers) await server.startByHand();
    for (const replica of [stray, standby]) await replica.replies('ROLE', 'connected');
    const corral = await startCorral();
    const ensemble = `127.0.0.1:${corral.clientPort}`;
    const client = await Client.connect(ensemble);
    const agents = servers.map((server) => {
      const words = ['failover', 'run', 'db', '--driver', 'redis', '--server', ensemble, '--config'];
      return new Daemon([...CORRAL, ...words, server.path('agent.yaml')], server.path('agent.log'));
    });
    const shows = (what: string, fits: (status: GroupStatus) => boolean) =>
      until(what, () => new Failover(client).status('db'), fits, 120_000);
    const connection = await redis.connect(primary.port);
    try {
      const [pids, outcomes] = [servers.map(({ directory }) => redis.pids(directory)[0]), [] as boolean[]];
      let isAdopted = false;
      const writing = (async () => {
        while (!isAdopted) outcomes.push(await connection.write(outcomes.length).catch(() => false));
      })();
      for (const agent of agents) agent.start();
      await shows('it is ready', ({ readiness }) => readiness?.state === 'ready').finally(() => (isAdopted = true));
      await writing;
      expect(new Set(outcomes)).toEqual(new Set([true]));
      expect(servers.map(({ directory }) => redis.pids(directory)[0])).toEqual(pids);
      const stats = execFileSync('redis-cli', ['-p', `${primary.port}`, 'INFO', 'stats'], {
        env: { ...process.env, REDISCLI_AUTH: PASSWORD },
      });
      expect(String(stats)).toMatch(/^sync_full:2\r$/m);

      // A replica is promoted by hand while its agent is frozen, and ends up with the highest offset.
      signalAll([agents[1]!.pid!], 'SIGSTOP');
      await stray.call('REPLICAOF NO ONE', `SET padding ${'x'.repeat(50_000)}`);
      expect(await connection.write(-1)).toBe(true);
      await primary.kill();
      await agents[0]!.stop('SIGTERM');
      signalAll([agents[1]!.pid!], 'SIGCONT');
      await shows('the other standby takes over', ({ active }) => active?.id === standby.id);
      await stray.replies('SISMEMBER writes -1', ':1');
      expect(await standby.call('SCARD writes')).toBe(`:${outcomes.length + 1}`);
      expect(await stray.call('EXISTS padding')).toBe(':0');
    } finally {
      connection.close();
      await Promise.all(agents.map((agent) => agent.stop('SIGKILL')));
      await client.close();
      await corral.stop();
    }
  });
});

describeWith('Redis after a reboot', [redis.whyMissing, needsRoot], () => {
  it('starts as its own user although the directory of its socket below /run is gone', async () => {
    const runtime = `/run/corral-test-${process.pid}`;
    const server = await Server.create([`unixsocket ${runtime}/redis.sock`]);
    try {
      await server.driver.check();
      expect(statSync(join(runtime, 'redis.sock')).uid).toBe(statSync(server.directory).uid);
    } finally {
      rmSync(runtime, { recursive: true, force: true });
    }
  });
});
