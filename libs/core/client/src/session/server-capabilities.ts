import { OpCode } from '@corral/model';
import { formatHost } from '@corral/primitives';
import type { Dialer } from './dialer.js';

/** Operations that older servers lack and the client can replace. */
const OPTIONAL: ReadonlySet<OpCode> = new Set([
  OpCode.create2,
  OpCode.createContainer,
  OpCode.removeWatches,
  OpCode.multiRead,
  OpCode.setWatches2,
  OpCode.addWatch,
]);

/** Operations that every server since 3.4 knows. A connection that breaks during one says nothing about it. */
const COMMON: ReadonlySet<OpCode> = new Set([
  OpCode.create,
  OpCode.delete,
  OpCode.exists,
  OpCode.getData,
  OpCode.setData,
  OpCode.getAcl,
  OpCode.setAcl,
  OpCode.getChildren,
  OpCode.getChildren2,
  OpCode.sync,
  OpCode.multi,
  OpCode.auth,
  OpCode.setWatches,
  OpCode.closeSession,
]);

/** After so many disconnects during the same operation the server is taken to lack it. */
const DISCONNECTS_MAX = 3;

/**
 * Remembers which server lacks which operation. A server that lacks one answers with `unimplemented` and disconnects, or disconnects without an
 * answer.
 */
export class ServerCapabilities {
  readonly #dialer: Dialer;
  readonly #lacking = new Set<string>();
  /** Disconnects while an operation was due that the server has never answered, by server and operation. */
  readonly #disconnects = new Map<string, number>();

  /** The current server is the one of the dialer's last attempt. */
  constructor(dialer: Dialer) {
    this.#dialer = dialer;
  }

  /** The current server has answered `unimplemented`. Returns whether the client can replace the operation; then it reconnects to this server. */
  markMissing(type: OpCode): boolean {
    if (!OPTIONAL.has(type)) return false;
    this.#lacking.add(this.#keyOf(type));
    this.#dialer.again();
    return true;
  }

  /** Whether the current server is known to lack the operation. */
  lacks(type: OpCode): boolean {
    return this.#lacking.size > 0 && this.#lacking.has(this.#keyOf(type));
  }

  /** Whether the current server has persistent watches, as far as is known. */
  get hasPersistentWatches(): boolean {
    return !this.lacks(OpCode.addWatch) && !this.lacks(OpCode.setWatches2);
  }

  /** The current server has answered the operation, possibly with an error. */
  answered(type: OpCode): void {
    if (this.#disconnects.size > 0) this.#disconnects.delete(this.#keyOf(type));
  }

  /**
   * The current server has disconnected while this operation was due. Returns whether it is taken to lack it. Until that is clear, the client
   * reconnects to the same server.
   */
  disconnectedAt(type: OpCode): boolean {
    if (COMMON.has(type)) return false;
    this.#dialer.again();
    const key = this.#keyOf(type);
    const count = (this.#disconnects.get(key) ?? 0) + 1;
    this.#disconnects.set(key, count);
    if (count < DISCONNECTS_MAX) return false;
    this.markMissing(type);
    return true;
  }

  #keyOf(type: OpCode): string {
    const { address } = this.#dialer;
    return `${address === undefined ? '' : formatHost(address)} ${type}`;
  }
}
