import { ProblemError, type Registration } from '@corral/api';
import type { TestHost } from '@corral/client/testing';
import { createServer } from 'node:http';
import type { Dice } from '../platform/dice.js';
import { describeInstance, type Instance, type Service } from './truth.js';
import { TEAM, type World } from './world.js';

const PORT = 8080;
const RETRY_MS = 1000;
export const SKEW_MS_MAX = 1_200_000;
export const CHECK = { kind: 'http', intervalMs: 4000, timeoutMs: 1000, fall: 3, rise: 2 } as const;

type Traits = Partial<Pick<Instance, 'address' | 'hasCheck' | 'id' | 'isBroken' | 'keptBy' | 'token' | 'ttlMs'>>;

interface Running {
  readonly host: TestHost;
  registration?: Registration;
}

/** Starts and ends instances. Each is an HTTP server on a host of its own, which registers directly or through the platforms. */
export class Fleet {
  /** Of every instance that gets no other. */
  readonly ttlMs: number;
  readonly #world: World;
  readonly #dice: Dice;
  readonly #keptBy: readonly Instance['keptBy'][];
  readonly #running = new Map<Instance, Running>();

  constructor(world: World) {
    this.#world = world;
    this.#dice = world.dice.fork();
    this.ttlMs = this.#dice.pick([15_000, 20_000, 30_000]);
    this.#keptBy = this.#dice.pick([['lease'], ['lease'], ['session'], ['lease', 'session']] as const);
  }

  /** The team's registered instances that are not shutting down. */
  live(service: Service): Instance[] {
    return [...this.#running.keys()].filter(
      (each) =>
        each.service === service &&
        each.token === TEAM &&
        each.registeredAtMs < Infinity &&
        each.leavingAtMs === Infinity,
    );
  }

  start(service: Service, traits: Traits = {}): Instance {
    const dice = this.#dice;
    const world = this.#world;
    const number = world.truth.instances.length + 1;
    const instance: Instance = {
      ...{ service, id: `${service}-${number}`, incarnation: `i${number}`, address: `127.0.2.${number}` },
      ...{
        keptBy: dice.pick(this.#keptBy),
        ttlMs: this.ttlMs,
        token: TEAM,
        hasCheck: dice.chance(0.6),
        isBroken: false,
      },
      ...{ life: world.fromNow(), cutOffs: [], drain: { fromMs: Infinity, toMs: Infinity } },
      ...{ registeredAtMs: Infinity, leavingAtMs: Infinity, revokedAtMs: Infinity, ...traits },
    };
    const host = world.cluster.host({ wallClockOffsetMs: dice.between(-SKEW_MS_MAX, SKEW_MS_MAX) });
    const server = createServer((_request, response) => response.writeHead(instance.isBroken ? 503 : 200).end());
    world.cluster.serve(server, { address: instance.address, port: PORT }, host);
    world.truth.instances.push(instance);
    this.#running.set(instance, { host });
    this.#log(
      instance,
      `starts${instance.hasCheck ? ' with a check' : ''}${instance.isBroken ? ', which it fails' : ''}`,
    );
    world.spawn(this.#register(instance, host));
    return instance;
  }

  kill(instance: Instance): void {
    const running = this.#running.get(instance);
    if (running === undefined) return;
    this.#running.delete(instance);
    instance.life.toMs = this.#world.nowMs;
    this.#world.cluster.crash(running.host);
    this.#log(instance, instance.leavingAtMs === Infinity ? 'is killed' : 'has shut down');
  }

  async stop(instance: Instance): Promise<void> {
    instance.leavingAtMs = this.#world.nowMs;
    const left = this.#running.get(instance)?.registration?.leave();
    await Promise.race([left?.catch(() => undefined), this.#world.sleep(3000)]);
    this.kill(instance);
  }

  async cutOff(instance: Instance, from: 'ensemble' | 'everything', durationMs: number): Promise<void> {
    const world = this.#world;
    const host = this.#running.get(instance)?.host;
    const isCutOff = instance.cutOffs.some(({ toMs }) => toMs === Infinity);
    if (host === undefined || isCutOff || (from === 'ensemble' && instance.keptBy === 'lease')) return;
    const cutOff = world.fromNow();
    instance.cutOffs.push(cutOff);
    this.#log(instance, `is cut off from ${from} for ${durationMs} ms`);
    world.cluster.cutOff(host, from);
    await world.sleep(durationMs);
    world.cluster.heal(host);
    cutOff.toMs = world.nowMs;
  }

  async #register(instance: Instance, host: TestHost): Promise<void> {
    const world = this.#world;
    const { address, hasCheck, id, incarnation, keptBy, service, token, ttlMs } = instance;
    const api =
      keptBy === 'session' ? world.directApi(host, ttlMs) : world.remoteApi(host, world.drawUrls(this.#dice), token);
    const request = { address, id, incarnation, port: PORT, service, ttlMs, ...(hasCheck && { check: CHECK }) };
    while (!host.hasCrashed) {
      try {
        const registration = await api.registry.register(request, { onError: () => undefined });
        if (host.hasCrashed) return;
        this.#running.get(instance)!.registration = registration;
        instance.registeredAtMs = world.nowMs;
        return;
      } catch (error) {
        if (!(error instanceof ProblemError) || ['internal-error', 'invalid-input'].includes(error.kind)) throw error;
        this.#log(instance, `failed to register: ${error.message}`);
        await host.clock.sleep(RETRY_MS);
      }
    }
  }

  #log(instance: Instance, what: string): void {
    this.#world.log(`  ${describeInstance(instance)} ${what}`);
  }
}
