/** A program that calls Corral's libraries itself, on its own session or through the platforms. */
import { type Api, directApi, ProblemError, type Registration } from '@corral/api';
import type { Client } from '@corral/client';
import { ConfigSubscription } from '@corral/live-config/internal';
import { silentLogger } from '@corral/primitives';
import { describeProcess, hostNameOf, REPORTED_CHECK, serviceOf } from '../../world/process.js';
import { Program } from '../../world/program.js';
import { PROFILE } from '../../world/release.js';
import type { Launched } from '../../world/scheduler.js';
import { scopeOf } from '../release-observer.js';
import { answerProbes, type ConnectedStart, declaredCheckOf, exitAfter, OWN_CHECK } from './start.js';

const RETRY_MS = 1000;
/** The fixed drain of a careful author: the 5 s for which DNS answers are kept, and a margin. The time of a call is added. */
const DRAIN_MS = 7000;

interface Subscribed {
  setHealthy(isHealthy: boolean): void;
  close(): Promise<unknown>;
}

export function startWithLibrary(start: ConnectedStart): Launched {
  const { exit, host, process, servers, urls, world } = start;
  const client =
    process.transport === 'library' ? world.cluster.client({ sessionTimeoutMs: process.ttlMs }, host) : undefined;
  const api = client
    ? directApi(client, { author: process.token, logger: silentLogger })
    : servers.remoteApi(host, urls, process.token);
  const healthChanged = (isHealthy: boolean): void => subscribed?.setHealthy(isHealthy);
  const program = new Program(world, process, { crash: exit, healthChanged });
  const subscribed = process.subscribes ? subscribe(start, program, client ?? api) : undefined;
  let registration: Registration | undefined;
  program.listen();
  if (process.registers) world.spawn(register(start, program, api).then((made) => (registration = made)));

  const stop = async (): Promise<void> => {
    program.disarm();
    const unsubscribed = subscribed?.close();
    if (registration !== undefined && world.plan.callers.length > 0) {
      registration.update({ status: 'DRAINING' }).catch(() => undefined);
      await host.clock.sleep(DRAIN_MS + process.habits.callMs);
    }
    const left = registration?.leave().catch(() => undefined);
    exitAfter(
      start,
      program,
      Promise.all([unsubscribed, left]).then(() => client?.close()),
    );
  };
  return { program, stop: () => world.spawn(stop()) };
}

function subscribe({ process, world }: ConnectedStart, program: Program, through: Api | Client): Subscribed {
  const scope = scopeOf(process.application);
  const identity = {
    instanceId: process.name,
    incarnation: process.incarnation!,
    host: hostNameOf(process),
    labels: process.labels,
    profiles: process.hasProfile ? [PROFILE] : [],
    logger: silentLogger,
  };
  const validate = ({ values }: { readonly values: Readonly<Record<string, unknown>> }): void => {
    const objection = program.objection(values);
    if (objection !== undefined) throw new Error(objection);
  };
  if (!('config' in through)) {
    const subscription = new ConfigSubscription(through, scope, { ...identity, validators: [validate] }).start();
    subscription.onChange(({ values }) => program.run(values));
    return subscription;
  }
  const handle = through.config.subscribe(scope, {
    ...identity,
    validate,
    apply: async ({ values }) => program.run(values),
  });
  world.spawn(handle);
  return {
    setHealthy: (isHealthy) => void handle.then((each) => each.setHealthy(isHealthy)),
    close: () => handle.then((each) => each.close()),
  };
}

/** The program registers when it is ready. One that never gets ready does not know that, and registers at once. */
async function register(start: ConnectedStart, program: Program, api: Api): Promise<Registration | undefined> {
  const { host, process, world } = start;
  const { address, application, habits, incarnation, name, port, ttlMs, version } = process;
  answerProbes(start, () => program);
  if (habits.warmUpMs < Infinity && habits.warmUpMs > 0) await world.sleep(habits.warmUpMs);
  const service = serviceOf(application);
  const request = {
    service,
    id: name,
    incarnation,
    host: hostNameOf(process),
    address,
    port,
    version,
    ttlMs,
    ...(world.plan.callers.length > 0 && { drain: { minMs: DRAIN_MS + habits.callMs } }),
  };
  while (!host.hasCrashed && process.leavingAtMs === Infinity) {
    try {
      const options = { onError: (): void => undefined };
      const registration = await api.registry.register({ ...request, ...declaredCheckOf(process) }, options);
      if (!host.hasCrashed) process.registeredAtMs = world.nowMs;
      if (process.check === 'reported') world.spawn(keepReporting(start, program, registration));
      return registration;
    } catch (error) {
      if (!(error instanceof ProblemError) || ['internal-error', 'invalid-input'].includes(error.kind)) throw error;
      world.log(`  ${describeProcess(process)} failed to register: ${error.message}`);
      await host.clock.sleep(RETRY_MS);
    }
  }
  return undefined;
}

/** A report that fails is not repeated, because the next one follows soon. Reports come between other work, and so at no fixed pace. */
async function keepReporting(start: ConnectedStart, program: Program, registration: Registration): Promise<never> {
  const { everyMs } = REPORTED_CHECK;
  const dice = start.dice.fork();
  for (; ; await start.host.clock.sleep(dice.between((2 * everyMs) / 3, everyMs))) {
    const health = program.readiness === 'ok' ? 'passing' : 'failing';
    registration.report(OWN_CHECK, { health }).catch(() => undefined);
  }
}
