export { createCluster, restoreCluster } from './create-cluster.js';
export { beginRotation, deleteClient, finishRotation, writeClient } from './credentials.js';
export { addHost, type ClusterStatus, readStatus, removeHost } from './hosts.js';
export { OperatorDirectory } from './operator-directory.js';
export { outdatedClients } from '../invitations.js';
