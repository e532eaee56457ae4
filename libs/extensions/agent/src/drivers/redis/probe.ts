import type { Duty } from '@corral/failover';
import { type Address, parseAddress } from '@corral/run';
import type { Finding } from '../../findings.js';
import { limitAfterLookup } from '../../tools/after-lookup.js';
import { NOWHERE } from './info.js';
import { type Profile, readProfile } from './profile.js';
import { compare, tlsFindings } from './readiness.js';
import { isDenied, isRejected, type RedisCli } from './redis-cli.js';
import { restartFindings } from './restart-findings.js';
import { sentinelFindings } from './sentinel.js';
import type { RedisServer } from './server.js';

const ROUNDS_PER_PROBE = 3;
const STEP_MS_MAX = 3000;

export const DENIED =
  'Redis refuses the password in redis.passwordFile, so the agent could not change its role on a new connection; correct the file';

export function addressOfUpstream(upstream: string | undefined): Address | undefined {
  const [host = '', port] = upstream?.split(' ') ?? [];
  return host === '' || upstream === NOWHERE ? undefined : { host, port: Number(port) };
}

/** The checks that need new connections or other servers. They run in the background, and never change anything. */
export class Probe {
  readonly #server: RedisServer;
  /**
   * The state of the probes for the role and upstream in `key`. It is replaced as a whole, so that a late probe cannot report on the next
   * role.
   */
  #state:
    { readonly key: string; round: number; isRunning: boolean; findings: Finding[]; primary?: Profile } | undefined;
  #ending = new AbortController();

  constructor(server: RedisServer) {
    this.#server = server;
  }

  /** Returns the latest findings, and starts a probe if one is due. */
  poll(duty: Duty): readonly Finding[] {
    const key = `${duty.role} ${this.#server.upstream}`;
    if (this.#state?.key !== key) this.#state = { key, round: 0, isRunning: false, findings: [] };
    const state = this.#state;
    if (!state.isRunning && state.round++ % ROUNDS_PER_PROBE === 0) {
      state.isRunning = true;
      void this.#run(duty, state)
        .then((findings) => (state.findings = findings))
        // The error is ignored, because `inspect` judges a server that is slow or down.
        .catch(() => undefined)
        .finally(() => (state.isRunning = false));
    }
    return state.findings;
  }

  stop(): void {
    this.#ending.abort();
    this.#ending = new AbortController();
    this.#state = undefined;
  }

  async #run({ peers, role }: Duty, state: { primary?: Profile }): Promise<Finding[]> {
    const { cli, options, upstream } = this.#server;
    const { signal } = this.#ending;
    const limited = <T>(address: Address, step: (limit: AbortSignal) => Promise<T>): Promise<T> =>
      limitAfterLookup(address, { timeoutMs: STEP_MS_MAX, signal }, step);
    const visit = <T>(address: Address, use: (peer: RedisCli, limit: AbortSignal) => Promise<T>): Promise<T> =>
      limited(address, (limit) => cli.visit(address, (peer) => use(peer, limit)));
    let own: Profile;
    try {
      // A login is needed only after the password file has changed, to find out which password is valid.
      if (cli.passwords.length > 1) await limited(options.local, (limit) => cli.logIn(limit));
      own = await visit(options.local, readProfile);
    } catch (error) {
      if (isDenied(error)) return [{ kind: 'unready', text: DENIED }];
      const { message } = error as Error;
      if (!isRejected(error)) throw error;
      return [
        {
          kind: 'unready',
          text: `failed to examine Redis on a new connection, as the watchdog would open: ${message}`,
        },
      ];
    }
    const findings = restartFindings(own, options.configFile, cli.passwords);
    findings.push(...tlsFindings(own.settings, options.local.port), ...(await visit(options.local, sentinelFindings)));
    if (cli.passwords.length > 1) {
      const text =
        'Redis does not accept the new password in redis.passwordFile yet, so the agent uses the previous one; set it on the server before the agent restarts';
      findings.push({ kind: 'warning', text });
    }
    const source = addressOfUpstream(upstream);
    if (role === 'primary' || source === undefined) return findings;
    for (const { address: text, id, isServing } of peers) {
      const address = parseAddress(text);
      if (!isServing || address === undefined || (address.host === source.host && address.port === source.port))
        continue;
      await visit(address, (peer, limit) => peer.info(limit)).catch((error: unknown) => {
        const remedy = isDenied(error) ? 'give all servers the same password' : 'check its address and bind';
        findings.push({ kind: 'warning', text: `failed to log in to ${id}, which it may have to follow; ${remedy}` });
      });
    }
    // While the primary is slow or unreachable, its last profile is what a successor has to match.
    state.primary = await visit(source, readProfile).catch(() => state.primary);
    return [...findings, ...(state.primary === undefined ? [] : compare(own, state.primary))];
  }
}
