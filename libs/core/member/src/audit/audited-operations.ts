import { type NodeChange, OpCode } from '@corral/model';
import type { Audit } from '@corral/primitives';
import { MalformedRecordError, readMultiRequest, type RecordReader } from '@corral/wire';

/** One operation of a request, and the znode that it names. */
export interface AuditedOperation {
  readonly operation: string;
  readonly path: string | undefined;
}

const NAMES: Readonly<Record<number, string>> = {
  [OpCode.create]: 'create',
  [OpCode.create2]: 'create',
  [OpCode.createContainer]: 'createContainer',
  [OpCode.createTtl]: 'createTTL',
  [OpCode.delete]: 'delete',
  [OpCode.deleteContainer]: 'delete',
  [OpCode.setData]: 'setData',
  [OpCode.setAcl]: 'setACL',
  [OpCode.check]: 'check',
  [OpCode.multi]: 'multi',
  [OpCode.reconfig]: 'reconfig',
  [OpCode.transferLeadership]: 'transferLeadership',
  [OpCode.createSession]: 'createSession',
  [OpCode.closeSession]: 'closeSession',
  [OpCode.endSession]: 'closeSession',
  [OpCode.exists]: 'exists',
  [OpCode.getData]: 'getData',
  [OpCode.getAcl]: 'getACL',
  [OpCode.getChildren]: 'getChildren',
  [OpCode.getChildren2]: 'getChildren',
  [OpCode.getAllChildrenNumber]: 'getAllChildrenNumber',
  [OpCode.addWatch]: 'addWatch',
};

/** The name of a request type in the audit log; undefined for those that belong in none, such as pings. */
export function operationName(type: number): string | undefined {
  return NAMES[type];
}

/** What the request whose body the reader stands at asks for; a multi has several. The reader stays where it is. */
export function operationsOf(type: number, reader: RecordReader): readonly AuditedOperation[] {
  const at = reader.offset;
  try {
    if (type !== OpCode.multi) return [{ operation: NAMES[type] ?? '', path: reader.readString() ?? undefined }];
    return readMultiRequest(reader).map((part) => ({
      operation: NAMES[part.type] ?? '',
      path: part.path ?? undefined,
    }));
  } catch (error) {
    if (!(error instanceof MalformedRecordError)) throw error;
    return [{ operation: NAMES[type] ?? '', path: undefined }];
  } finally {
    reader.offset = at;
  }
}

/** What a change did. A sequential znode has its final name here. */
export function operationOfChange(change: NodeChange): AuditedOperation {
  return { operation: NAMES[change.type] ?? '', path: 'path' in change ? change.path : undefined };
}

/** Where a member reports who did what. Writes, sessions, logins and refusals are always reported. */
export interface AuditTrail {
  readonly record: Audit;
  /** Whether reads that succeed are reported too. */
  readonly includesReads: boolean;
}
