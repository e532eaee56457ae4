/** Programs that call a service, and the balancers of other makers through which they do it. */
import { type Interval, isOpen } from './interval.js';
import type { CallerPlan } from './plan.js';
import type { Endpoint, Process } from './process.js';
import type { Answer, Program } from './program.js';
import { keyOf, type World } from './world.js';

const CALL_EVERY_MS = 500;

/** How a call ended. `unreachable` means that the machine was down. */
export interface Result {
  readonly answer: Answer | 'no instance' | 'unreachable';
  /** The process that has listened last where the call went. */
  readonly process?: Process | undefined;
}

export interface Call extends Interval, Result {
  readonly caller: CallerPlan;
}

/** Sends one call to an instance of the route's choice. */
export type Route = (send: (endpoint: Endpoint) => Promise<Result>) => Promise<Result>;

/** The instances that a balancer may use now. */
export type Directory = () => Promise<readonly Endpoint[]> | readonly Endpoint[];

/** Sends two calls a second for ever. None is idempotent, so a call that has reached a program is never repeated. */
export async function keepCalling(world: World, caller: CallerPlan, route: Route): Promise<never> {
  const call = async (): Promise<void> => {
    const fromMs = world.nowMs;
    const result = await route((endpoint) => sendTo(world, endpoint));
    world.count('calls');
    if (result.answer !== 'ok') world.events.emit('call failed', { ...result, caller, fromMs, toMs: world.nowMs });
  };
  for (;;) {
    await world.sleep(CALL_EVERY_MS - (world.nowMs % CALL_EVERY_MS));
    world.spawn(call());
  }
}

async function sendTo(world: World, endpoint: Endpoint): Promise<Result> {
  const program = world.programs.get(keyOf(endpoint));
  if (program === undefined) return { answer: 'refused' };
  const { process } = program;
  if (isOpen(process.machine.downtimes.at(-1))) return { answer: 'unreachable', process };
  const answer = program.isListening ? await program.deliver() : 'refused';
  // The answer of a program on an unplugged machine does not arrive.
  return { answer: answer === 'ok' && isOpen(process.machine.downtimes.at(-1)) ? 'cut' : answer, process };
}

/** Takes the instances in turn. A proxy tries the next one if a connection is refused, and a program with a resolver does not. */
export function roundRobin(directory: Directory, { isProxy }: { readonly isProxy: boolean }): Route {
  let turn = 0;
  return async (send) => {
    const endpoints = await directory();
    let result: Result = { answer: 'no instance' };
    const first = turn++;
    for (let tried = 0; tried < endpoints.length; tried += 1) {
      result = await send(endpoints[(first + tried) % endpoints.length]!);
      if (result.answer !== 'refused' || !isProxy) break;
    }
    return result;
  };
}

/**
 * A pool of TCP connections through a proxy, as a database driver keeps one. The proxy chooses an instance only for a new
 * connection, and a connection lasts until its program closes it or a call on it fails.
 */
export function keptConnections(world: World, directory: Directory, count: number): Route {
  const connect = roundRobin(directory, { isProxy: true });
  const peers: (Program | undefined)[] = [];
  let turn = 0;
  return async (send) => {
    const index = turn++ % count;
    const peer = peers[index];
    // A machine that is switched off closes nothing, so the pool still takes the connection for open.
    const isKept = peer !== undefined && (peer.isListening || isOpen(peer.process.machine.downtimes.at(-1)));
    const sendOnNewConnection = (endpoint: Endpoint): Promise<Result> => {
      peers[index] = world.programs.get(keyOf(endpoint));
      return send(endpoint);
    };
    let result = isKept ? await send(peer.process) : undefined;
    // A pool opens a new connection if the program has closed the old one without reading the call.
    if (result === undefined || result.answer === 'refused') result = await connect(sendOnNewConnection);
    if (result.answer !== 'ok') peers[index] = undefined;
    return result;
  };
}
