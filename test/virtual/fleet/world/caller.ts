/** Programs that call a service, and the balancers of other makers through which they do it. */
import { type Interval, isOpen } from './interval.js';
import type { CallerPlan } from './plan.js';
import type { Endpoint, Process } from './process.js';
import type { Answer, Connection, Program } from './program.js';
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
export type Route = () => Promise<Result>;

/** The instances that a balancer may use now. */
export type Directory = () => Promise<readonly Endpoint[]> | readonly Endpoint[];

/** Sends two calls a second for ever. None is idempotent, so a call that has reached a program is never repeated. */
export async function keepCalling(world: World, caller: CallerPlan, route: Route): Promise<never> {
  const call = async (): Promise<void> => {
    const fromMs = world.nowMs;
    const result = await route();
    world.count('calls');
    if (result.answer !== 'ok') world.events.emit('call failed', { ...result, caller, fromMs, toMs: world.nowMs });
  };
  for (;;) {
    await world.sleep(CALL_EVERY_MS - (world.nowMs % CALL_EVERY_MS));
    world.spawn(call());
  }
}

interface Link {
  readonly program: Program;
  readonly connection: Connection;
}

const isDown = ({ process }: Program): boolean => isOpen(process.machine.downtimes.at(-1));

async function callOver({ connection, program }: Link): Promise<Result> {
  const { process } = program;
  if (isDown(program)) return { answer: 'unreachable', process };
  const answer = await connection.call();
  // The answer of a program on an unplugged machine does not arrive.
  return { answer: answer === 'ok' && isDown(program) ? 'cut' : answer, process };
}

/** Sends one call on a new connection. `keep` gets the connection after a good answer; by default it is closed. */
export async function sendTo(world: World, endpoint: Endpoint, keep?: (link: Link) => void): Promise<Result> {
  const program = world.programs.get(keyOf(endpoint));
  if (program === undefined) return { answer: 'refused' };
  if (isDown(program)) return { answer: 'unreachable', process: program.process };
  if (!program.isListening) return { answer: 'refused', process: program.process };
  const link = { program, connection: program.connect() };
  const result = await callOver(link);
  if (result.answer === 'ok' && keep !== undefined) keep(link);
  else link.connection.close();
  return result;
}

/** Takes the instances in turn. A proxy tries the next one if a connection is refused, and a program with a resolver does not. */
export function roundRobin(
  world: World,
  directory: Directory,
  { isProxy, keep }: { readonly isProxy: boolean; readonly keep?: (link: Link) => void },
): Route {
  let turn = 0;
  return async () => {
    const endpoints = await directory();
    let result: Result = { answer: 'no instance' };
    const first = turn++;
    for (let tried = 0; tried < endpoints.length; tried += 1) {
      result = await sendTo(world, endpoints[(first + tried) % endpoints.length]!, keep);
      if (result.answer !== 'refused' || !isProxy) break;
    }
    return result;
  };
}

/**
 * A pool of at least `countMin` TCP connections through a proxy, as a database driver keeps one. The proxy chooses an instance only
 * for a new connection, and a connection lasts until its program closes it or a call on it fails.
 */
export function keptConnections(world: World, directory: Directory, countMin: number): Route {
  const idle: Link[] = [];
  const callOnNewConnection = roundRobin(world, directory, { isProxy: true, keep: (link) => idle.push(link) });
  return async () => {
    const link = idle.length < countMin ? undefined : idle.shift();
    const result = link?.connection.isOpen === true ? await callOver(link) : undefined;
    if (result?.answer === 'ok') idle.push(link!);
    else link?.connection.close();
    // A pool opens a new connection if the program has closed the old one without reading the call.
    return result === undefined || result.answer === 'refused' ? callOnNewConnection() : result;
  };
}
