import type { ClientHandler, PeerLink, PeerLinkHandler, ReplicaStorage } from '@corral/member';

/** A deliberate bug in the members of a run, for tests of the checkers. */
export interface MemberMutant {
  readonly name: string;
  readonly storage?: (storage: ReplicaStorage) => ReplicaStorage;
  /** Wraps the link to another member. */
  readonly link?: (link: PeerLink, handler: PeerLinkHandler) => PeerLink;
  /** Wraps the handler of a client connection. */
  readonly handler?: (handler: ClientHandler) => ClientHandler;
  /** Changes the bytes that a client receives. */
  readonly toClient?: (chunk: Buffer) => Buffer;
  /** Replaces code that all members share. Returns how to restore it. */
  readonly code?: () => () => void;
}
