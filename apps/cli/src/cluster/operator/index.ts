export { createCluster, rehearseRestore, restoreCluster } from './create-cluster.js';
export {
  beginRotation,
  deleteClient,
  finishRotation,
  replaceOperatorToken,
  setNames,
  writeClient,
} from './credentials.js';
export { addHost, askKnownHosts, type ClusterStatus, readStatus, removeHost } from './hosts.js';
export { OperatorDirectory } from './operator-directory.js';
export { isServing } from '../change-members.js';
export { isReplacedByHand, OTHER_TOKEN_WARNING } from '../operator-token.js';
export { outdatedClients } from '../invitations.js';
