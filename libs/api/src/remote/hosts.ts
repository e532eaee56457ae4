import { HOSTS, type HostsApi } from '../contract/hosts/hosts.js';
import type { Connection } from './connection.js';
import { remoteOperations } from './operations.js';

export const remoteHosts = (connection: Connection): HostsApi => remoteOperations(connection, HOSTS);
