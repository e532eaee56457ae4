/**
 * The OpenAPI document of release 0.2.0, as far as generators turn it into the signatures of a client. They
 * give a method its arguments in the order of the parameters. Most parameters are strings, so a program would still compile after two of
 * them had changed places, and then call the wrong service.
 */
import type { OpenAPIObject } from '@nestjs/swagger';

/** The parameters of each operation, in their released order. */
const PARAMETERS: Readonly<Record<string, string>> = {
  listApplications: 'withRemoved namespace',
  listDocuments: 'release namespace application',
  getDocument: 'release profile namespace application name',
  revealValue: 'namespace application',
  revealDocument: 'namespace application name',
  encryptDocument: 'namespace application name',
  reencrypt: 'namespace application',
  getSchema: 'namespace application name',
  setSchema: 'namespace application name',
  removeSchema: 'namespace application name',
  getApproval: 'namespace id',
  approveChange: 'namespace id',
  rejectChange: 'namespace id',
  publishRelease: 'namespace application',
  listReleases: 'limit before namespace application',
  checkRelease: 'namespace application',
  preflightRelease: 'namespace application',
  getRelease: 'namespace application release',
  getAcknowledgements: 'namespace application release',
  diffReleases: 'from to namespace application',
  rollBack: 'namespace application release',
  rollBackInEmergency: 'namespace application release',
  removeConfig: 'author comment expectedRelease force namespace application',
  getConfigStatus: 'namespace application',
  listSubscribers: 'namespace application',
  promoteRollout: 'namespace application',
  abortRollout: 'namespace application',
  getEffectiveConfig:
    'index wait profiles instance labels acknowledge secrets incarnation host earlier application namespace',
  watchConfig:
    'index wait profiles instance labels acknowledge secrets incarnation host Last-Event-ID application namespace',
  subscribeToConfig: 'instance profiles labels incarnation host Last-Event-ID application namespace',
  acknowledgeRelease: 'instance application namespace',
  endSubscription: 'instance profiles incarnation failed application namespace',
  getServiceSummaries: 'index wait',
  watchServiceSummaries: 'index wait Last-Event-ID',
  getDrainConfirmations: 'service id',
  registerStaticInstance: 'service id',
  deregisterStaticInstance: 'service id',
  changeAvailability: 'service id',
  reportCheck: 'service id check',
  listInstances: 'service index wait tags metadata healthy status zone version',
  getInstance: 'service id',
  updateInstance: 'id leaseId service',
  deregisterInstance: 'id leaseId service',
  reportCaller: 'service id',
  watchInstances: 'service index wait tags metadata healthy Last-Event-ID',
  renewInstance: 'id leaseId service',
  drainInstance: 'id leaseId service',
  getLockHolders: 'name index wait',
  watchLockHolders: 'name index wait Last-Event-ID',
  renewLockLease: 'name leaseId',
  releaseLockLease: 'name leaseId',
  getSemaphoreHolders: 'name index wait',
  watchSemaphoreHolders: 'name index wait Last-Event-ID',
  renewSemaphoreLease: 'name leaseId',
  releaseSemaphoreLease: 'name leaseId',
  getElectionHolders: 'name index wait',
  watchElectionHolders: 'name index wait Last-Event-ID',
  renewElectionLease: 'name leaseId',
  releaseElectionLease: 'name leaseId',
  getFailoverGroup: 'group index wait',
  watchFailoverGroup: 'group index wait Last-Event-ID',
  findShardOwner: 'key group',
  getShardOwners: 'group index wait',
  watchShardOwners: 'group index wait Last-Event-ID',
  reportShards: 'group leaseId',
  watchShardAssignment: 'group leaseId index wait Last-Event-ID',
  leaveShardGroup: 'group leaseId',
  mayStopInstance: 'service id wait',
  mayStopWorker: 'group id wait',
  listEvents: 'cursor sinceMs service host kinds expand order limit',
  watchEvents: 'cursor sinceMs service host kinds expand Last-Event-ID',
  listPrometheusTargets: 'services portName tags metadata',
  getMembers: 'index wait',
  watchMembers: 'index wait Last-Event-ID',
  deleteZnode: 'path version descendants',
  watchZnode: 'path Last-Event-ID',
  listChildren: 'path offset limit contains',
  listSessions: 'after limit',
};

interface Operation {
  readonly operationId?: string;
  parameters?: { readonly name?: string }[];
}

/** Gives the released operations their order of parameters. New parameters come last. */
export function keepReleasedSignatures(document: OpenAPIObject): OpenAPIObject {
  for (const operation of Object.values(document.paths).flatMap((item) => Object.values(item) as Operation[])) {
    const { operationId = '' } = operation;
    const released = PARAMETERS[operationId]?.split(' ') ?? [];
    const rank = ({ name = '' }: { readonly name?: string }): number =>
      released.includes(name) ? released.indexOf(name) : released.length;
    operation.parameters?.sort((a, b) => rank(a) - rank(b));
  }
  return document;
}
