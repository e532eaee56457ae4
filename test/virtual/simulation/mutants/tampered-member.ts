import type { ClientHandler, PeerLink, PeerLinkHandler, ReplicaStorage } from '@corral/member';
import { OpCode } from '@corral/model';
import type { QuorumMessage, TransactionLog } from '@corral/zab';

/* Members with a layer between them and their ports. By default it changes nothing. */

/** Replaces the messages that a member sends on a link. */
export function tamperedLink(link: PeerLink, say: (message: QuorumMessage) => readonly QuorumMessage[]): PeerLink {
  return {
    remote: link.remote,
    append: (message) => {
      for (const each of say(message)) link.append(each);
    },
    outgoing: () => link.outgoing(),
    flush: () => {
      link.flush();
    },
    get isFull() {
      return link.isFull;
    },
    get unsentBytes() {
      return link.unsentBytes;
    },
    takeBytes: (take) => {
      link.takeBytes(take);
    },
    resumeMessages: (rest) => {
      link.resumeMessages(rest);
    },
    pauseReading: () => {
      link.pauseReading();
    },
    resumeReading: () => {
      link.resumeReading();
    },
    close: () => {
      link.close();
    },
  };
}

/** Answers some messages of a link itself: those for which `answer` returns one. */
export function answeringLink(
  link: PeerLink,
  handler: PeerLinkHandler,
  answer: (message: QuorumMessage) => QuorumMessage | undefined,
): PeerLink {
  return tamperedLink(link, (message) => {
    const answered = answer(message);
    if (answered === undefined) return [message];
    handler.onMessage(answered);
    return [];
  });
}

/** Swaps the answer to a sync with the next message of the same turn. */
export function lateSyncsLink(link: PeerLink): PeerLink {
  let held: QuorumMessage | undefined;
  const late = tamperedLink(link, (message) => {
    const before = held;
    held = message.kind === 'sync' ? message : undefined;
    return [...(held === undefined ? [message] : []), ...(before === undefined ? [] : [before])];
  });
  return Object.defineProperty(late, 'flush', {
    value: () => {
      if (held !== undefined) link.append(held);
      held = undefined;
      link.flush();
    },
  });
}

/** Sends the last write on one link to the leader again on the next one, as the first. */
export function repeatingLink(): (link: PeerLink) => PeerLink {
  let last: QuorumMessage | undefined;
  return (link) => {
    let isFirst = true;
    return tamperedLink(link, (message) => {
      if (message.kind !== 'request' || message.type !== OpCode.setData) return [message];
      const repeated = isFirst && last !== undefined ? [last] : [];
      isFirst = false;
      last = message;
      return [...repeated, message];
    });
  };
}

/** Modifies frames in place before the handler sees them. */
export function tamperedHandler(handler: ClientHandler, change: (frame: Buffer) => void): ClientHandler {
  return {
    onFrame: (buffer, start, end) => {
      change(buffer.subarray(start, end));
      handler.onFrame(buffer, start, end);
    },
    onTurnEnd: () => {
      handler.onTurnEnd();
    },
    onEnded: () => {
      handler.onEnded();
    },
    onDrained: () => {
      handler.onDrained();
    },
    onClosed: () => {
      handler.onClosed();
    },
  };
}

/** Replaces parts of a storage. */
export function tamperedStorage(
  storage: ReplicaStorage,
  parts: { readonly log?: TransactionLog; readonly openSnapshot?: ReplicaStorage['openSnapshot'] },
): ReplicaStorage {
  return {
    get log() {
      return parts.log ?? storage.log;
    },
    get store() {
      return storage.store;
    },
    get acceptedEpoch() {
      return storage.acceptedEpoch;
    },
    get currentEpoch() {
      return storage.currentEpoch;
    },
    storeEpochs: (acceptedEpoch, currentEpoch) => {
      storage.storeEpochs(acceptedEpoch, currentEpoch);
    },
    openSnapshot: parts.openSnapshot ?? (() => storage.openSnapshot()),
    receiveSnapshot: (zxid) => storage.receiveSnapshot(zxid),
    install: () => storage.install(),
  };
}

/** Replaces a method of a shared prototype. Returns how to restore it. */
export function replaceMethod<Name extends PropertyKey, Method>(
  prototype: Record<Name, Method>,
  name: Name,
  replacement: NoInfer<Method>,
): () => void {
  const original = prototype[name];
  prototype[name] = replacement;
  return () => {
    prototype[name] = original;
  };
}
