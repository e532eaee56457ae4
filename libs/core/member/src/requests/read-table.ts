import { AddWatchMode, ErrorCode, OpCode, WatcherType } from '@corral/model';
import { readSetWatches2Request, readSetWatchesRequest } from '@corral/wire';
import { addPersistentWatch, setWatches, WatchMode } from '@corral/znode';
import type { SessionAdministration } from '../administration/session-administration.js';
import type { BackupReads } from '../backup/backup-reads.js';
import type { Surveys } from '../surveys/surveys.js';
import type { UsageReads } from '../usage/usage-reads.js';
import {
  answerExists,
  answerGetAcl,
  answerGetAllChildrenNumber,
  answerGetChildren,
  answerGetChildren2,
  answerGetData,
  answerGetEphemerals,
  answerMultiRead,
  answerWhoAmI,
  type ReadHandler,
} from './read-handlers.js';

/** How one kind of read is answered. */
export interface Read {
  /** The name under which `cons` shows it. */
  readonly name: string;
  readonly answer: ReadHandler;
  /** Its reply is a header alone, and answering may append events before it. */
  readonly bodiless: boolean;
}

/** Handlers by op code. An array, because every request is looked up in it. */
export function readTable(
  administration: SessionAdministration,
  usage: UsageReads,
  surveys: Surveys,
  backups: BackupReads | undefined,
): readonly (Read | undefined)[] {
  const table: (Read | undefined)[] = [];
  const add = (type: number, name: string, answer: ReadHandler, bodiless = false): void => {
    table[type] = { name, answer, bodiless };
  };
  add(OpCode.exists, 'EXIS', answerExists);
  add(OpCode.getData, 'GETD', answerGetData);
  add(OpCode.getAcl, 'GETA', answerGetAcl);
  add(OpCode.getChildren, 'GETC', answerGetChildren);
  add(OpCode.getChildren2, 'GETC', answerGetChildren2);
  add(OpCode.getAllChildrenNumber, 'GETACN', answerGetAllChildrenNumber);
  add(OpCode.getEphemerals, 'GETE', answerGetEphemerals);
  add(OpCode.multiRead, 'MLTR', answerMultiRead);
  add(OpCode.whoAmI, 'HOMI', answerWhoAmI);
  add(OpCode.addWatch, 'ADDW', answerAddWatch);
  add(OpCode.checkWatches, 'CHKW', answerCheckWatches, true);
  add(OpCode.removeWatches, 'REMW', answerRemoveWatches, true);
  add(OpCode.setWatches, 'SETW', answerSetWatches, true);
  add(OpCode.setWatches2, 'STW2', answerSetWatches2, true);
  add(OpCode.readSessions, 'RSES', administration.answerReadSessions);
  add(OpCode.readWatchers, 'RWAT', administration.answerReadWatchers);
  add(OpCode.endSession, 'ESES', administration.answerEndSession);
  add(OpCode.readHotPaths, 'RHOT', usage.answerHotPaths);
  add(OpCode.readFamilies, 'RFAM', usage.answerFamilies);
  add(OpCode.survey, 'SURV', surveys.answerSurvey);
  add(OpCode.answerSurvey, 'SANS', surveys.takeAnswer);
  if (backups === undefined) return table;
  add(OpCode.readSnapshot, 'RSNP', backups.answerSnapshot);
  add(OpCode.readLog, 'RLOG', backups.answerLog);
  return table;
}

/** The names under which `cons` shows writes. */
export const WRITE_NAMES: Readonly<Record<number, string>> = {
  [OpCode.create]: 'CREA',
  [OpCode.create2]: 'CREA',
  [OpCode.createContainer]: 'CREA',
  [OpCode.createTtl]: 'CREA',
  [OpCode.delete]: 'DELE',
  [OpCode.setData]: 'SETD',
  [OpCode.setAcl]: 'SETA',
  [OpCode.multi]: 'MULT',
  [OpCode.reconfig]: 'RECO',
  [OpCode.transferLeadership]: 'LEAD',
  [OpCode.sync]: 'SYNC',
  [OpCode.createSession]: 'SESS',
  [OpCode.closeSession]: 'CLOS',
};

/** Adds a persistent watch; the znode need not exist. */
const answerAddWatch: ReadHandler = (context, connection, reader, writer) => {
  const path = reader.readString() ?? '';
  const mode = reader.readInt();
  if (mode !== AddWatchMode.persistent && mode !== AddWatchMode.persistentRecursive) return ErrorCode.marshallingError;
  const recursive = mode === AddWatchMode.persistentRecursive;
  addPersistentWatch(context.tree, path, connection, recursive ? WatchMode.recursive : WatchMode.persistent);
  writer.writeInt(ErrorCode.ok);
  return ErrorCode.ok;
};

/** Which tables and modes a request means. As since ZooKeeper 3.9, the types of one table mean one-shot watches, never half of a persistent one. */
function targetOf(type: number): { data: boolean; children: boolean; modes: number } | undefined {
  switch (type) {
    case WatcherType.children:
      return { data: false, children: true, modes: WatchMode.oneShot };
    case WatcherType.data:
      return { data: true, children: false, modes: WatchMode.oneShot };
    case WatcherType.any:
      return { data: true, children: true, modes: WatchMode.oneShot | WatchMode.persistent | WatchMode.recursive };
    case WatcherType.persistent:
      return { data: true, children: true, modes: WatchMode.persistent };
    case WatcherType.persistentRecursive:
      return { data: true, children: true, modes: WatchMode.recursive };
    default:
      return undefined;
  }
}

const answerRemoveWatches: ReadHandler = (context, connection, reader) => {
  const path = reader.readString();
  const target = targetOf(reader.readInt());
  if (path === null || target === undefined) return ErrorCode.marshallingError;
  const { dataWatches, childWatches } = context.tree;
  const children = target.children && childWatches.remove(path, connection, target.modes);
  const data = target.data && dataWatches.remove(path, connection, target.modes);
  return children || data ? ErrorCode.ok : ErrorCode.noWatcher;
};

const answerCheckWatches: ReadHandler = (context, connection, reader) => {
  const path = reader.readString();
  const target = targetOf(reader.readInt());
  if (path === null || target === undefined) return ErrorCode.marshallingError;
  const { dataWatches, childWatches } = context.tree;
  const children = target.children && (childWatches.modesOf(path, connection) & target.modes) !== 0;
  const data = target.data && (dataWatches.modesOf(path, connection) & target.modes) !== 0;
  return children || data ? ErrorCode.ok : ErrorCode.noWatcher;
};

/** Events that the client has missed are sent before the reply. */
const answerSetWatches: ReadHandler = ({ deliver, tree }, connection, reader) => {
  setWatches(tree, readSetWatchesRequest(reader), connection, deliver);
  return ErrorCode.ok;
};

const answerSetWatches2: ReadHandler = ({ deliver, tree }, connection, reader) => {
  setWatches(tree, readSetWatches2Request(reader), connection, deliver);
  return ErrorCode.ok;
};
