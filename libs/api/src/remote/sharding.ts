import { SHARDING, type ShardingApi } from '../contract/sharding/sharding.js';
import type { Connection } from './connection.js';
import { remoteOperations } from './operations.js';

export const remoteSharding = (connection: Connection): ShardingApi => remoteOperations(connection, SHARDING);
