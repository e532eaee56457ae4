export { type Acl, formatAcl, type Identity, maskDigests, OPEN_ACL, parseAcl, Perms, READ_ACL } from './acl.js';
export { CreateFlag, type CreateMode, createModeOf } from './create-mode.js';
export {
  type EnsembleServer,
  type EnsembleServers,
  formatEnsemble,
  formatServer,
  parseEnsemble,
  parseServer,
  SERVER_FORM,
} from './ensemble/ensemble-servers.js';
export {
  CONTAINER_OWNER,
  type Ownership,
  ownershipOf,
  SERVER_ID_MAX,
  TTL_MS_MAX,
  ttlOwner,
} from './ephemeral-owner.js';
export { ErrorCode } from './error-code.js';
export { OpCode } from './op-code.js';
export * from './path.js';
export type * from './requests.js';
export type { Stat } from './stat.js';
export type * from './transaction.js';
export { AddWatchMode, EventType, KeeperState, WatcherType } from './watch.js';
