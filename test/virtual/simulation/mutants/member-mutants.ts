import { OpCode } from '@corral/model';
import { OutstandingChanges, OwnedZnodes, WatchTable } from '@corral/znode';
import type { SimulatedTreeStore } from '../members/simulated-tree-store.js';
import { OutgoingMemoryTree } from '../members/snapshot-stream.js';
import type { MemberMutant } from '../members/mutant.js';
import { childEventsLost, eventsAfterAnswers } from './tampered-frames.js';
import {
  answeringLink,
  lateSyncsLink,
  repeatingLink,
  replaceMethod,
  tamperedHandler,
  tamperedLink,
  tamperedStorage,
} from './tampered-member.js';

/** The offset of the client's last zxid, behind a request's xid and type, or behind the version of a connect request. */
const SET_WATCHES_ZXID_OFFSET = 8;
const HANDSHAKE_ZXID_OFFSET = 4;
const FAR_FUTURE = 1n << 60n;

/** Full members with one deliberate bug each. */
export const memberMutants: readonly MemberMutant[] = [
  {
    name: 'answers before a quorum has the write',
    link: (link, handler) =>
      tamperedLink(link, (message) => {
        if (message.kind === 'proposal') handler.onMessage({ kind: 'ack', zxid: message.zxid });
        return [message];
      }),
  },
  {
    name: 'answers before the write is durable',
    storage: (storage) => {
      const { log } = storage;
      return tamperedStorage(storage, {
        log: {
          get lastZxid() {
            return log.lastZxid;
          },
          append: (zxid, bytes) => {
            log.append(zxid, bytes);
          },
          sync: (done) => {
            done(undefined);
          },
          read: (after) => log.read(after),
          truncate: (zxid) => {
            log.truncate(zxid);
          },
          purge: (through) => {
            log.purge(through);
          },
        },
      });
    },
  },
  { name: 'sends a watch event after the answer that shows the change', toClient: eventsAfterAnswers },
  { name: 'loses watch events about children', toClient: childEventsLost },
  {
    name: 'does not compare watches with the current state on setWatches',
    handler: (handler) =>
      tamperedHandler(handler, (frame) => {
        if (frame.length < 16 || frame.readInt32BE(4) !== OpCode.setWatches) return;
        frame.writeBigInt64BE(FAR_FUTURE, SET_WATCHES_ZXID_OFFSET);
      }),
  },
  {
    name: 'answers a read before the earlier write of the same session',
    code: () => {
      // The class of connections is not exported, but every turn of one reads the size of its watches.
      let mend = (): void => undefined;
      const forget = replaceMethod(WatchTable.prototype, 'sizeBytesOf', (connection: object) => {
        mend();
        const prototype = Object.getPrototypeOf(connection) as object;
        const original = Object.getOwnPropertyDescriptor(prototype, 'outstandingRequests')!;
        Object.defineProperty(prototype, 'outstandingRequests', { get: () => 0, configurable: true });
        mend = () => {
          Object.defineProperty(prototype, 'outstandingRequests', original);
        };
        return 0;
      });
      return () => {
        forget();
        mend();
      };
    },
  },
  {
    name: 'serves a client that has seen newer transactions',
    handler: (handler) => {
      let isGreeted = false;
      return tamperedHandler(handler, (frame) => {
        if (!isGreeted) frame.writeBigInt64BE(0n, HANDSHAKE_ZXID_OFFSET);
        isGreeted = true;
      });
    },
  },
  {
    name: 'keeps the ephemerals of a closed session',
    code: () => replaceMethod(OwnedZnodes.prototype, 'ofSession', () => new Set<string>()),
  },
  {
    name: 'resumes a session without asking the leader',
    link: (link, handler) =>
      answeringLink(link, handler, (message) =>
        message.kind === 'revalidate' ? { kind: 'revalidated', sessionId: message.sessionId, valid: true } : undefined,
      ),
  },
  {
    name: 'does not report active sessions to the leader',
    link: (link) =>
      tamperedLink(link, (message) =>
        message.kind === 'ping' && message.touches !== null ? [{ ...message, touches: [] }] : [message],
      ),
  },
  {
    name: 'reports less than is left of the timeout of a session',
    link: (link) =>
      tamperedLink(link, (message) => {
        if (message.kind !== 'ping' || message.touches === null) return [message];
        const touches = message.touches.map((touch) => ({ ...touch, timeoutMs: Math.ceil(touch.timeoutMs / 2) }));
        return [{ ...message, touches }];
      }),
  },
  {
    name: 'sends a snapshot without sessions',
    storage: (storage) =>
      tamperedStorage(storage, {
        openSnapshot: () => {
          const copy = (storage.store as SimulatedTreeStore).flushedCopy();
          for (const [id] of copy.sessions()) copy.removeSession(id);
          return new OutgoingMemoryTree(copy);
        },
      }),
  },
  {
    name: 'ignores outstanding proposals when it validates requests',
    code: () => replaceMethod(OutstandingChanges.prototype, 'get', () => undefined),
  },
  {
    name: 'answers a sync without asking the leader',
    link: (link, handler) =>
      answeringLink(link, handler, (message) =>
        message.kind === 'request' && message.type === OpCode.sync ? { kind: 'sync' } : undefined,
      ),
  },
  {
    name: 'answers a sync after the next write',
    link: lateSyncsLink,
  },
  {
    name: 'forwards a write twice',
    link: (link) => {
      let requests = 0;
      return tamperedLink(link, (message) => {
        if (message.kind !== 'request' || message.type !== OpCode.setData) return [message];
        requests += 1;
        return requests % 5 === 0 ? [message, message] : [message];
      });
    },
  },
  {
    name: 'sends the next leader a write that the last one has carried out',
    link: repeatingLink(),
  },
];
