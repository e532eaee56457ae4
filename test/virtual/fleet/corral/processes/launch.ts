import type { Launched, ProcessStart } from '../../world/scheduler.js';
import type { Servers } from '../servers.js';
import { startBalanced } from './balanced.js';
import { GrpcProtocol } from './grpc.js';
import { HttpProtocol } from './http.js';
import { startWithLibrary } from './library.js';
import { startNest } from './nest.js';
import { RawSubscriber } from './raw.js';
import { startRun } from './run.js';
import type { ConnectedStart } from './start.js';

/** Starts a program in the way in which its transport uses Corral. */
export function launch(servers: Servers, given: ProcessStart): Launched {
  const start: ConnectedStart = { ...given, servers, urls: servers.drawUrls(given.dice) };
  switch (start.process.transport) {
    case 'library':
    case 'remote':
      return startWithLibrary(start);
    case 'balanced':
      return startBalanced(start);
    case 'nest':
    case 'nest-remote':
      return startNest(start);
    case 'poll':
    case 'stream':
      return new RawSubscriber(start, new HttpProtocol(start));
    case 'grpc':
      return new RawSubscriber(start, new GrpcProtocol(start));
    case 'run-direct':
    case 'run-remote':
      return startRun(start);
  }
}
