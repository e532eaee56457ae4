import { ErrorCode } from '@corral/model';

/** The servers have rejected a request. Each code of the protocol has a subclass. */
export class ServerError extends Error {
  override readonly name: string = 'ServerError';

  constructor(
    /** The error code of the protocol. */
    readonly code: ErrorCode,
    /** The name of the operation, such as `create` or `get`. */
    readonly operation: string,
    /** The path as the caller gave it, or `undefined` if the request has none. */
    readonly path: string | undefined,
    reason: string,
    options?: ErrorOptions,
  ) {
    super(`${operation}${path === undefined ? '' : ` ${path}`}: ${reason}`, options);
  }
}

/** The class for one code. */
export type ServerErrorClass = new (operation: string, path: string | undefined, options?: ErrorOptions) => ServerError;

function refusal(name: string, code: ErrorCode, reason: string, reasonOfCreate = reason): ServerErrorClass {
  return class extends ServerError {
    override readonly name = name;

    constructor(operation: string, path: string | undefined, options?: ErrorOptions) {
      super(code, operation, path, operation === 'create' ? reasonOfCreate : reason, options);
    }
  };
}

/** An operation of a multi was not applied, because another operation failed. */
export class RuntimeInconsistencyError extends refusal(
  'RuntimeInconsistencyError',
  ErrorCode.runtimeInconsistency,
  'not done, because another operation of the multi failed',
) {}
/** The server found its own data inconsistent. */
export class DataInconsistencyError extends refusal(
  'DataInconsistencyError',
  ErrorCode.dataInconsistency,
  'the server found its data inconsistent',
) {}
/** The server could not read the request. */
export class MarshallingError extends refusal(
  'MarshallingError',
  ErrorCode.marshallingError,
  'the server could not read the request',
) {}
/** The server does not know the operation, or has it turned off, such as TTLs. */
export class UnimplementedError extends refusal(
  'UnimplementedError',
  ErrorCode.unimplemented,
  'this server does not know the operation, or has it turned off',
) {}
/** The server gave up on the request. */
export class OperationTimeoutError extends refusal(
  'OperationTimeoutError',
  ErrorCode.operationTimeout,
  'the server gave up waiting',
) {}
/** The server rejects an argument: an invalid path, flag or TTL. */
export class BadArgumentsError extends refusal(
  'BadArgumentsError',
  ErrorCode.badArguments,
  'the server refuses the arguments',
) {}
/** No quorum of the proposed members is connected and up to date. */
export class NewConfigNoQuorumError extends refusal(
  'NewConfigNoQuorumError',
  ErrorCode.newConfigNoQuorum,
  'no quorum of the new members is in step with the leader',
) {}
/** Another reconfiguration is in progress. */
export class ReconfigInProgressError extends refusal(
  'ReconfigInProgressError',
  ErrorCode.reconfigInProgress,
  'another reconfiguration is under way',
) {}
/** The server does not know the session. */
export class UnknownSessionError extends refusal(
  'UnknownSessionError',
  ErrorCode.unknownSession,
  'the server does not know the session',
) {}
/** The znode does not exist. For a create, it is the parent that does not exist. */
export class NoNodeError extends refusal(
  'NoNodeError',
  ErrorCode.noNode,
  'no such znode',
  'its parent does not exist',
) {}
/** The znode's ACL does not permit the operation. */
export class NoAuthError extends refusal('NoAuthError', ErrorCode.noAuth, 'not permitted by the ACL') {}
/** The znode has another version than the request expects. */
export class BadVersionError extends refusal(
  'BadVersionError',
  ErrorCode.badVersion,
  'the znode has another version than the one expected',
) {}
/** An ephemeral znode cannot have children. */
export class NoChildrenForEphemeralsError extends refusal(
  'NoChildrenForEphemeralsError',
  ErrorCode.noChildrenForEphemerals,
  'an ephemeral znode cannot have children',
) {}
/** The znode exists already. */
export class NodeExistsError extends refusal('NodeExistsError', ErrorCode.nodeExists, 'the znode exists already') {}
/** A znode with children cannot be deleted. */
export class NotEmptyError extends refusal('NotEmptyError', ErrorCode.notEmpty, 'the znode has children') {}
/** The ACL is empty, malformed, or names a scheme that the server does not know. */
export class InvalidAclError extends refusal('InvalidAclError', ErrorCode.invalidAcl, 'the server refuses the ACL') {}
/** The server rejects the credentials. */
export class AuthFailedError extends refusal(
  'AuthFailedError',
  ErrorCode.authFailed,
  'the server refuses the credentials',
) {}
/** The session has moved to another connection. */
export class SessionMovedError extends refusal(
  'SessionMovedError',
  ErrorCode.sessionMoved,
  'the session has moved to another connection',
) {}
/** The server is read-only, because it has no quorum. */
export class NotReadOnlyError extends refusal(
  'NotReadOnlyError',
  ErrorCode.notReadOnly,
  'this server is read-only: it has no quorum',
) {}
/** A local session cannot own ephemeral znodes. */
export class EphemeralOnLocalSessionError extends refusal(
  'EphemeralOnLocalSessionError',
  ErrorCode.ephemeralOnLocalSession,
  'a local session cannot own ephemeral znodes',
) {}
/** The server has no such watch of this client. */
export class NoWatcherError extends refusal('NoWatcherError', ErrorCode.noWatcher, 'no such watch') {}
/** The server took too long over the request. */
export class RequestTimeoutError extends refusal(
  'RequestTimeoutError',
  ErrorCode.requestTimeout,
  'the request took too long',
) {}
/** Reconfiguration is turned off on the server. */
export class ReconfigDisabledError extends refusal(
  'ReconfigDisabledError',
  ErrorCode.reconfigDisabled,
  'reconfiguration is turned off',
) {}
/** The server requires SASL authentication. */
export class SaslRequiredError extends refusal(
  'SaslRequiredError',
  ErrorCode.sessionClosedRequireSaslAuth,
  'the server requires SASL authentication',
) {}
/** The write would exceed the quota of the subtree. */
export class QuotaExceededError extends refusal(
  'QuotaExceededError',
  ErrorCode.quotaExceeded,
  'the quota of the subtree would be exceeded',
) {}
/** The server is overloaded and rejected the request. */
export class ThrottledError extends refusal('ThrottledError', ErrorCode.throttledOp, 'the server is overloaded') {}
