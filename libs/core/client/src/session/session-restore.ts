import { ErrorCode, OpCode, type SetWatchesRequest } from '@corral/model';
import type { Zxid } from '@corral/primitives';
import {
  type RecordReader,
  writeAuthRequest,
  writeSetWatches2Request,
  writeSetWatchesRequest,
  Xid,
} from '@corral/wire';
import { errorOfCode } from '../errors/error-of-code.js';
import { needsSetWatches2 } from '../watches/client-watches.js';
import { type AuthInfo, credentialBytes, Credentials, type Entry } from './credentials.js';
import { needsSasl, SaslLogins } from './sasl/sasl-logins.js';
import type { ServerConnection } from './server-connection.js';

export interface SessionRestoreEvents {
  /** Everything is answered: the connection is ready. */
  readonly restored: () => void;
  /** The server has rejected credentials or watches. The client has to reconnect. */
  readonly rejected: (what: string, error: Error) => void;
  /** The server has rejected credentials that the client cannot do without: it has to close. */
  readonly failed: (error: Error) => void;
  /** The server lacks setWatches2. */
  readonly lacksSetWatches2: () => void;
}

/** Restores credentials and watches on a new connection, before any request is sent. */
export class SessionRestore {
  readonly #credentials: Credentials;
  readonly #events: SessionRestoreEvents;
  /** Answers that are due before the connection is ready. */
  #awaited = 0;
  #setWatches: OpCode = OpCode.setWatches;
  readonly #logins = new SaslLogins<Entry>((entry, error) => {
    this.#loggedIn(entry, error);
  });
  /** Watches that wait for the end of a login by SASL, because the server may refuse them before. */
  #heldWatches: readonly SetWatchesRequest[] = [];
  /** The zxids to which setWatches requests are relative that no server has accepted, oldest first. */
  #unset: Zxid[] = [];
  /** Set from `begin` until the connection is lost. */
  #connection: ServerConnection | undefined;

  constructor(essential: readonly AuthInfo[], events: SessionRestoreEvents) {
    this.#credentials = new Credentials(essential);
    this.#events = events;
  }

  /** Writes credentials and watches. Returns `false` if there are none, and the connection is ready. */
  begin(connection: ServerConnection, watches: readonly SetWatchesRequest[]): boolean {
    const entries = this.#credentials.all();
    this.#awaited = entries.length + watches.length;
    this.#setWatches = watches.some(needsSetWatches2) ? OpCode.setWatches2 : OpCode.setWatches;
    this.#unset = watches.map(({ relativeZxid }) => relativeZxid);
    this.#connection = connection;
    for (const entry of entries) this.#writeCredential(connection, entry);
    if (this.#logins.isUnderWay) this.#heldWatches = watches;
    else for (const request of watches) this.#writeSetWatches(connection, request);
    if (this.#awaited === 0) return false;
    connection.scheduleFlush();
    return true;
  }

  /** The operation whose reply is due next. */
  get due(): OpCode | undefined {
    if (this.#awaited === 0) return undefined;
    return this.#credentials.isAsking || this.#logins.isUnderWay ? OpCode.auth : this.#setWatches;
  }

  /** Adds credentials, and sends them at once if there is a session. A connection that is being restored waits for their answer too. */
  add(credential: AuthInfo, settle: (error: Error | undefined) => void): void {
    const entry = this.#credentials.add(credential, settle);
    const connection = this.#connection;
    if (connection === undefined) return;
    if (this.#awaited > 0) this.#awaited += 1;
    this.#writeCredential(connection, entry);
    connection.scheduleFlush();
  }

  #writeCredential(connection: ServerConnection, entry: Entry): void {
    const { credential } = entry;
    if (needsSasl(credential)) {
      this.#logins.begin(connection, entry);
      return;
    }
    const { frames } = connection;
    const at = frames.beginFrame();
    frames.writeInt(Xid.auth);
    frames.writeInt(OpCode.auth);
    writeAuthRequest(frames, { type: 0, scheme: credential.scheme, auth: credentialBytes(credential) });
    frames.endFrame(at);
    this.#credentials.sent(entry);
  }

  /**
   * The zxid to which the next connection sets its watches. Where the last one ended before the server had accepted watches, it is older than the
   * newest one seen: the client would miss the changes in between.
   */
  watchesSince(lastZxid: Zxid): Zxid {
    return this.#unset.reduce((oldest, zxid) => (zxid < oldest ? zxid : oldest), lastZxid);
  }

  /** Sets watches again on a connection that is ready. */
  setWatchesAgain(connection: ServerConnection, requests: readonly SetWatchesRequest[]): void {
    for (const request of requests) {
      this.#unset.push(request.relativeZxid);
      this.#writeSetWatches(connection, request);
    }
    connection.scheduleFlush();
  }

  /** Writes setWatches, which every server knows, or setWatches2 if there are persistent watches. */
  #writeSetWatches({ frames }: ServerConnection, request: SetWatchesRequest): void {
    const whole = needsSetWatches2(request);
    const at = frames.beginFrame();
    frames.writeInt(Xid.setWatches);
    frames.writeInt(whole ? OpCode.setWatches2 : OpCode.setWatches);
    (whole ? writeSetWatches2Request : writeSetWatchesRequest)(frames, request);
    frames.endFrame(at);
  }

  credentialAnswered(err: number): void {
    const error = err === ErrorCode.ok ? undefined : errorOfCode(err, 'auth', undefined);
    const fatal = this.#credentials.answered(error);
    if (error === undefined) this.#answered();
    else this.#credentialRejected(error, fatal);
  }

  saslAnswered(err: number, reader: RecordReader): void {
    this.#logins.answered(err, reader);
  }

  #loggedIn(entry: Entry, error: Error | undefined): void {
    const fatal = this.#credentials.settled(entry, error);
    if (error !== undefined) {
      this.#credentialRejected(error, fatal);
      return;
    }
    if (!this.#logins.isUnderWay && this.#connection !== undefined) {
      for (const request of this.#heldWatches) this.#writeSetWatches(this.#connection, request);
      this.#heldWatches = [];
      this.#connection.scheduleFlush();
    }
    this.#answered();
  }

  #credentialRejected(error: Error, fatal: boolean): void {
    // The next connection goes without the other ones.
    if (fatal) this.#events.failed(error);
    else this.#events.rejected('credentials', error);
  }

  watchesAnswered(err: number): void {
    if (err === ErrorCode.unimplemented) this.#events.lacksSetWatches2();
    else if (err !== ErrorCode.ok) this.#events.rejected('watches', errorOfCode(err, 'setWatches', undefined));
    else {
      this.#unset.shift();
      this.#answered();
    }
  }

  /** Ignores answers to what was sent after the connection was ready. */
  #answered(): void {
    if (this.#awaited === 0) return;
    this.#awaited -= 1;
    if (this.#awaited === 0) this.#events.restored();
  }

  connectionLost(): void {
    this.#awaited = 0;
    this.#credentials.connectionLost();
    this.#logins.connectionLost();
    this.#heldWatches = [];
    this.#connection = undefined;
  }

  close(error: Error): void {
    this.#credentials.close(error);
  }
}
