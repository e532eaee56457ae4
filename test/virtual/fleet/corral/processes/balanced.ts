import { fetchOver } from '@corral/platform/testing';
import { hostNameOf, serviceOf } from '../../world/process.js';
import { Program } from '../../world/program.js';
import type { Launched } from '../../world/scheduler.js';
import { answerProbes, type ConnectedStart, declaredCheckOf, exitAfter } from './start.js';

/** The balancer gives a platform this long, and then tries the other. */
const ANSWER_MS_MAX = 1000;
const HEARTBEATS_PER_TTL = 4;

/** A program in any language that keeps a lease as the manual says. A load balancer sends each of its requests to either platform. */
export function startBalanced(start: ConnectedStart): Launched {
  const { dice, exit, host, process, servers, world } = start;
  const { address, application, incarnation, name, port, token, ttlMs } = process;
  const program = new Program(world, process, { crash: exit, healthChanged: () => undefined });
  const fetch = fetchOver((url) => world.cluster.connect(url, host));
  /** Resolves with the status of the answer, or with 502 if neither platform has given one. */
  const send = async (method: string, path: string, body?: object): Promise<number> => {
    for (const url of servers.drawUrls(dice)) {
      const response = await fetch(`${url}/v1/registry/services/${serviceOf(application)}/instances${path}`, {
        method,
        headers: { authorization: `Bearer ${token}`, ...(body && { 'content-type': 'application/json' }) },
        ...(body && { body: JSON.stringify(body) }),
        signal: host.clock.timeout(ANSWER_MS_MAX),
      }).catch(() => undefined);
      await response?.body?.cancel();
      if (response !== undefined && response.status < 500) return response.status;
    }
    return 502;
  };
  const keepLease = async (): Promise<void> => {
    const instance = {
      id: name,
      incarnation,
      host: hostNameOf(process),
      address,
      port,
      ttlMs,
      ...declaredCheckOf(process),
    };
    for (let isRegistered = false; process.leavingAtMs === Infinity;) {
      if (isRegistered) isRegistered = (await send('PUT', `/${name}/heartbeat`)) !== 404;
      if (process.leavingAtMs < Infinity) return;
      isRegistered ||= (await send('POST', '', instance)) < 300;
      if (isRegistered) process.registeredAtMs = Math.min(process.registeredAtMs, world.nowMs);
      await host.clock.sleep(ttlMs / HEARTBEATS_PER_TTL);
    }
  };
  program.listen();
  answerProbes(start, () => program);
  world.spawn(keepLease());
  return { program, stop: () => exitAfter(start, program, send('DELETE', `/${name}`)) };
}
