import { Repeats } from '@corral/net';
import { type Audit, type AuditEvent, describeError, type Logger } from '@corral/primitives';
import { type FileHandle, mkdir, open, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';

export type AuditLogOptions = AuditStreamOptions;

/**
 * Writes audit events as JSON lines to files that only their owner can read, at least one file a day. `record` never waits for the disk. If
 * the disk accepts no writes for a long time, events are dropped, and the log says how many.
 *
 * Authenticated callers have files of their own, `NAME-authenticated-…`, so that unauthenticated callers cannot push their events out.
 */
export class AuditLog {
  readonly #failures = new RepeatedFailures();
  readonly #authenticated: AuditStream;
  readonly #others: AuditStream;

  constructor(options: AuditLogOptions) {
    this.#authenticated = new AuditStream({ ...options, name: `${options.name}-authenticated` });
    this.#others = new AuditStream(options);
  }

  /** Appends an event with the current time. Most repeated failures of unauthenticated callers are left out. */
  readonly record: Audit = (given) => {
    const event = this.#failures.toRecord(given);
    if (event !== undefined) (isAuthenticated(event) ? this.#authenticated : this.#others).append(event);
  };

  /** Resolves when the events so far are in the files, or could not be written. */
  async idle(): Promise<void> {
    await Promise.all([this.#authenticated.idle(), this.#others.idle()]);
  }

  /** Writes the queued events and closes the files. */
  async close(): Promise<void> {
    await Promise.all([this.#authenticated.close(), this.#others.close()]);
  }
}

/** A digest proves nothing: any user and password make one. */
const isAuthenticated = ({ principals }: AuditEvent): boolean =>
  principals.some((principal) => !principal.startsWith('digest:'));

/** More than a caller can make from one address: ports have less than 200 operations. */
const KEYS_MAX = 10_000;

/**
 * Thins out failures of callers who have not authenticated, and failed logins: otherwise strangers could push older events out of the audit log.
 * Of those with the same operation and error from one address, the 1st, 2nd, 4th, 8th and so on are recorded, with their count.
 */
class RepeatedFailures {
  readonly #repeats = new Repeats({ keysMax: KEYS_MAX });

  /** The event as it is recorded; undefined: it is left out. */
  toRecord(event: AuditEvent): AuditEvent | undefined {
    const { address, error, login, operation, port, principals, result } = event;
    if (result === 'success' || address === undefined) return event;
    if (principals.length > 0 && login === undefined) return event;
    // The caller chooses paths and names, and would choose them anew each time.
    const times = this.#repeats.worthTelling(`${port} ${address} ${operation} ${error}`);
    if (times === undefined) return undefined;
    return times > 1 ? { ...event, times } : event;
  }
}

interface AuditStreamOptions extends AuditFilesOptions {
  readonly logger: Logger;
  readonly wallClockMs: () => number;
}

/** Events wait in memory while the disk is slow or full. */
const QUEUED_BYTES_MAX = 16 * 1024 * 1024;
/** Callers choose paths and names. With long ones they could fill the queue, and their next events would be dropped. */
const TEXT_LENGTH_MAX = 1024;

/** Events in the order in which they were appended, with files and a bounded queue of their own. */
class AuditStream {
  readonly #options: AuditStreamOptions;
  #queue: string[] = [];
  #queuedBytes = 0;
  #droppedEvents = 0;
  #file: AuditFile | undefined;
  #writing: Promise<void> | undefined;
  #hasFailed = false;
  /** Many events have the same time. */
  #time = { atMs: NaN, text: '' };

  constructor(options: AuditStreamOptions) {
    this.#options = options;
  }

  /** Never waits for the disk. When that takes nothing for long, events are dropped, and the next one says how many. */
  append(event: AuditEvent): void {
    if (this.#queuedBytes > QUEUED_BYTES_MAX) {
      this.#droppedEvents += 1;
      return;
    }
    if (this.#droppedEvents > 0) this.#enqueue(this.#takeDropped());
    this.#enqueue(event);
    this.#writing ??= this.#writeLater();
  }

  #enqueue(event: AuditEvent): void {
    const nowMs = this.#options.wallClockMs();
    if (nowMs !== this.#time.atMs) this.#time = { atMs: nowMs, text: new Date(nowMs).toISOString() };
    const line = `{"time":"${this.#time.text}",${JSON.stringify(shortened(event)).slice(1)}\n`;
    this.#queue.push(line);
    this.#queuedBytes += line.length;
  }

  #takeDropped(): AuditEvent {
    const error = `dropped ${String(this.#droppedEvents)} events`;
    this.#droppedEvents = 0;
    return { port: 'member', principals: [], operation: 'audit', result: 'failure', error };
  }

  /** One write takes all events of a turn of the event loop, and those that arrived during the write before. */
  async #writeLater(): Promise<void> {
    await new Promise((done) => setImmediate(done));
    while (this.#queue.length > 0 && (await this.#write(this.#queue.join('')))) {
      // Goes on with what has arrived meanwhile.
    }
    this.#writing = undefined;
  }

  /** Returns false when it failed: the events stay, and the next one tries again. */
  async #write(text: string): Promise<boolean> {
    const count = this.#queue.length;
    try {
      const file = await this.#current();
      const bytes = Buffer.from(text);
      await file.handle.appendFile(bytes);
      file.sizeBytes += bytes.length;
    } catch (error) {
      if (!this.#hasFailed) {
        this.#options.logger('error', 'failed to write audit log', { cause: describeError(error) });
      }
      this.#hasFailed = true;
      await this.#closeFile();
      return false;
    }
    this.#hasFailed = false;
    for (const line of this.#queue.splice(0, count)) this.#queuedBytes -= line.length;
    return true;
  }

  async #current(): Promise<AuditFile> {
    const { fileBytesMax, wallClockMs } = this.#options;
    const day = new Date(wallClockMs()).toISOString().slice(0, 10);
    if (this.#file?.day === day && this.#file.sizeBytes < fileBytesMax) return this.#file;
    await this.#closeFile();
    this.#file = await openAuditFile(this.#options, day);
    return this.#file;
  }

  async #closeFile(): Promise<void> {
    const file = this.#file;
    this.#file = undefined;
    await file?.handle.close().catch(() => undefined);
  }

  /** Resolves when the events so far are in the file, or could not be written. */
  async idle(): Promise<void> {
    await this.#writing;
  }

  /** Writes the queued events and closes the file. */
  async close(): Promise<void> {
    await this.idle();
    if (this.#queue.length > 0) await this.#write(this.#queue.join(''));
    await this.#closeFile();
  }
}

/** The event without the ends of long texts. */
function shortened(event: AuditEvent): AuditEvent {
  const { login, path, principals } = event;
  if (!(isLong(path) || isLong(login) || principals.some(isLong))) return event;
  return { ...event, path: path && shorten(path), login: login && shorten(login), principals: principals.map(shorten) };
}

const isLong = (text = ''): boolean => text.length > TEXT_LENGTH_MAX;

const shorten = (text: string): string =>
  isLong(text) ? `${text.slice(0, TEXT_LENGTH_MAX)}… (${String(text.length)} characters)` : text;

interface AuditFilesOptions {
  /** Created if it is missing. */
  readonly directory: string;
  /** The file names begin with it. Programs that share a directory need different ones. */
  readonly name: string;
  /** A file of this size is followed by the next one. So is yesterday's. */
  readonly fileBytesMax: number;
  /** When there are more, the oldest are deleted. */
  readonly filesMax: number;
}

/** The file that events are appended to. */
interface AuditFile {
  /** Such as `2026-12-31`, in UTC. */
  readonly day: string;
  readonly handle: FileHandle;
  sizeBytes: number;
}

const SEQUENCE_DIGITS = 4;

/** Opens the day's last file, or the next one if that is full, as `NAME-2026-12-31-0001.log`. Deletes the oldest files. */
async function openAuditFile(options: AuditFilesOptions, day: string): Promise<AuditFile> {
  const { directory, fileBytesMax, filesMax } = options;
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const names = await filesOf(options);
  const last = names.at(-1);
  const lastOfDay = last?.startsWith(`${options.name}-${day}-`) === true ? sequenceOf(last) : undefined;
  const appended = await openFile(options, day, lastOfDay ?? 1);
  const isFull = appended.sizeBytes >= fileBytesMax;
  if (isFull) await appended.handle.close();
  const file = isFull ? await openFile(options, day, (lastOfDay ?? 1) + 1) : appended;
  const excess = (await filesOf(options)).slice(0, -filesMax);
  for (const name of excess) await rm(join(directory, name), { force: true });
  return file;
}

async function openFile({ directory, name }: AuditFilesOptions, day: string, sequence: number): Promise<AuditFile> {
  const fileName = `${name}-${day}-${String(sequence).padStart(SEQUENCE_DIGITS, '0')}.log`;
  const handle = await open(join(directory, fileName), 'a', 0o600);
  return { day, handle, sizeBytes: (await handle.stat()).size };
}

/** The names sort by time. */
async function filesOf({ directory, name }: AuditFilesOptions): Promise<string[]> {
  const names = await readdir(directory);
  const isOwn = (file: string): boolean =>
    file.startsWith(name) && /^-\d{4}-\d\d-\d\d-\d{4,}\.log$/u.test(file.slice(name.length));
  return names.filter(isOwn).sort();
}

function sequenceOf(fileName: string): number {
  return Number(/-(\d+)\.log$/u.exec(fileName)?.[1]);
}
