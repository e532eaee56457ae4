import type { ConfigSubscriptionHandle } from '@corral/api';
import { ConfigSubscription } from '@corral/live-config/internal';
import { silentLogger } from '@corral/primitives';
import { Program } from '../program.js';
import { scopeOf } from '../world.js';
import type { Subscriber, SubscriberStart } from './subscriber.js';

/** A program does not wait longer than this for its goodbye. */
const CLOSE_MS_MAX = 3000;

/** A program with `@corral/live-config` on its own session. */
export function startLibrary(start: SubscriberStart): Subscriber {
  const { exit, host, process, world } = start;
  const client = world.cluster.client({}, host);
  const program = new Program(world, process, { crash: exit, healthChanged: (is) => subscription.setHealthy(is) });
  const subscription = new ConfigSubscription(client, scopeOf(process.application), {
    ...identityOf(start),
    validators: [({ values }) => rejectIfBad(program, values)],
  }).start();
  subscription.onChange(({ values }) => program.run(values));
  return {
    program,
    stop: () =>
      stopWithin(
        start,
        program,
        subscription.close().then(() => client.close()),
      ),
  };
}

/** A program with `@corral/api` through the platforms. */
export function startRemote(start: SubscriberStart): Subscriber {
  const { exit, host, process, urls, world } = start;
  const healthChanged = (isHealthy: boolean): void => void subscribed.then((handle) => handle.setHealthy(isHealthy));
  const program = new Program(world, process, { crash: exit, healthChanged });
  const subscribed: Promise<ConfigSubscriptionHandle> = world
    .remoteApi(host, urls)
    .config.subscribe(scopeOf(process.application), {
      ...identityOf(start),
      validate: ({ values }) => rejectIfBad(program, values),
      apply: async ({ values }) => program.run(values),
    });
  world.spawn(subscribed);
  return {
    program,
    stop: () =>
      stopWithin(
        start,
        program,
        subscribed.then((handle) => handle.close()),
      ),
  };
}

function identityOf({ process: { incarnation, labels, name } }: SubscriberStart) {
  return { instanceId: name, incarnation: incarnation!, host: 'simulated', labels, logger: silentLogger };
}

function rejectIfBad(program: Program, values: Readonly<Record<string, unknown>>): void {
  const objection = program.objection(values);
  if (objection !== undefined) throw new Error(objection);
}

export function stopWithin({ exit, host, world }: SubscriberStart, program: Program, closed: Promise<unknown>): void {
  // A program that shuts down can no longer crash, but it runs its release until it exits.
  program.disarm();
  world.spawn(Promise.race([closed, host.clock.sleep(CLOSE_MS_MAX)]).then(exit));
}
