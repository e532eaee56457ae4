/** What the environment tells every service of the mesh. */
import { join } from 'node:path';
import {
  type ConnectOptions,
  connectOptionsFromEnvironment,
  InvalidOptionError,
  parseConnectString,
} from '@corral/client';
import type { ApplicationOptions } from '@corral/nest';
import { DemoError } from './demo-error.js';

/** Where the demo's services find what they need. All of it has a default that fits `npm start`. */
export const settings = {
  /** The ensemble, Corral's or Apache's, and the identity that all services of the demo have there. */
  ensemble: ensembleOf(),
  /** What a service listens on. Loopback until you say otherwise; in a container 0.0.0.0. */
  host: process.env['DEMO_HOST'] ?? '127.0.0.1',
  /** The port; 0 takes any that is free, and the registry tells the others which. */
  port: (byDefault: number): number => portOf(process.env['DEMO_PORT'] ?? String(byDefault)),
  /** Where a local copy of the configuration is kept; in memory only when absent. */
  directory: process.env['DEMO_DIRECTORY'],
  /** Where the instances of orders have their logs. */
  ordersDirectory: join(process.env['DEMO_DIRECTORY'] ?? 'data/demo', 'orders'),
  /** Which instance of orders this is. */
  instance: process.env['DEMO_INSTANCE'] ?? '1',
};

/** The namespace of all configuration of the demo. */
export const NAMESPACE = 'shop';

/** What all services of the mesh have in common: where the ensemble is, and soon noticing that one has died. */
export function corralOptions(): ApplicationOptions {
  return { ...settings.ensemble, sessionTimeoutMs: 4000 };
}

function ensembleOf(): ConnectOptions {
  try {
    const options = connectOptionsFromEnvironment();
    parseConnectString(options.connect);
    return options;
  } catch (error) {
    if (!(error instanceof InvalidOptionError)) throw error;
    throw new DemoError(`${error.option === 'connect' ? 'CORRAL_SERVER' : error.option}: ${error.problem}`, {
      cause: error,
    });
  }
}

function portOf(text: string): number {
  if (/^\d{1,5}$/.test(text) && Number(text) <= 65_535) return Number(text);
  throw new DemoError(`DEMO_PORT: ${JSON.stringify(text)}; allowed: an integer from 0 to 65535`);
}
