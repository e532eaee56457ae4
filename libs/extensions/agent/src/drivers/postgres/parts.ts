import type { DriverContext } from '../../driver.js';
import { ArchiveKeeper } from './archive/archive-keeper.js';
import { Connections } from './server/connections.js';
import { DataBuilder } from './data/data-builder.js';
import { DataDirectory } from './data/data-directory.js';
import type { PostgresOptions } from './options.js';
import { Regression } from './checks/regression.js';
import { PostgresServer } from './server/server.js';
import { SettingsKeeper } from './settings/settings-keeper.js';

/** What the steps of one driver share. */
export interface Parts {
  readonly context: DriverContext;
  readonly data: DataDirectory;
  readonly server: PostgresServer;
  readonly settings: SettingsKeeper;
  readonly connections: Connections;
  readonly builder: DataBuilder;
  readonly archive: ArchiveKeeper;
  readonly regression: Regression;
}

/** @throws AgentSetupError */
export function partsOf(options: PostgresOptions, context: DriverContext): Parts {
  const data = new DataDirectory(options);
  const settings = new SettingsKeeper(data, context);
  const server = new PostgresServer(data, settings);
  const connections = new Connections(data);
  const builder = new DataBuilder(data, server, connections, context);
  const archive = new ArchiveKeeper(data, context.logger);
  return { context, data, server, settings, connections, builder, archive, regression: new Regression(data) };
}
