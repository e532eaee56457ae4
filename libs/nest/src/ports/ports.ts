import type { Api } from '@corral/api';
import type { Configuration } from './configuration.js';
import type { Connection } from './connection.js';
import type { Coordination } from './coordination.js';
import type { Discovery } from './discovery.js';

/** All that one way of connecting provides. */
export interface Ports {
  readonly api: Api;
  readonly connection: Connection;
  readonly discovery: Discovery;
  readonly configuration: Configuration;
  readonly coordination: Coordination;
}
