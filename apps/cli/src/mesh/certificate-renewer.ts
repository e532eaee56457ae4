import { createSigningRequest, generatePrivateKey, type IssuedCertificate, renewalDelayMs } from '@corral/identity';
import type { PlatformClient } from '@corral/platform-client';
import { describeError, describeSystemError, errorCodeOf } from '@corral/primitives';
import { renameDurably, replaceFile } from '@corral/storage';
import { randomBytes } from 'node:crypto';
import { chmodSync, mkdirSync, readdirSync, readlinkSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { CommandFailedError } from '../command.js';
import type { CommandHost } from '../host/command-host.js';
import { CERTIFICATE_FILES } from './certificate-file-names.js';

const CHECK_MS = { min: 1000, max: 30_000 };
/** The time limit of a request is bounded, so that a frozen platform leaves time to ask the next one. */
const ANSWER_MS = { min: 3000, max: 20_000 };

export interface RenewalListener {
  readonly renewed: (issued: IssuedCertificate) => void;
  readonly failed: (reason: string) => void;
}

/**
 * Keeps a service's certificate in a directory. The private key never leaves this machine. Each renewer creates one key and keeps it across
 * renewals, because gRPC for Node.js reads key and certificate separately, and would fail on a pair from two renewals.
 */
export class CertificateRenewer {
  readonly #platform: Pick<PlatformClient, 'request'>;
  readonly #host: Pick<CommandHost, 'clock' | 'random'>;
  readonly #service: string;
  readonly #directory: string;
  #request: { readonly key: string; readonly csr: string } | undefined;
  #issued: IssuedCertificate | undefined;
  /**
   * The time of the next renewal, by this machine's clocks, so that skew against the platform does not matter. The clock that reaches it
   * first counts, because the wall clock can step back, and the monotonic clock stands still while the machine is suspended.
   */
  #renewsAt = { wallClockMs: 0, monotonicMs: 0 };

  /** @throws CommandFailedError if the directory has other files of the same names */
  constructor(
    platform: Pick<PlatformClient, 'request'>,
    host: Pick<CommandHost, 'clock' | 'random'>,
    service: string,
    directory: string,
  ) {
    const foreign = foreignFiles(directory);
    if (foreign.length > 0) {
      throw new CommandFailedError(
        `${directory} already has ${foreign.join(', ')} from elsewhere; use another directory`,
      );
    }
    this.#platform = platform;
    this.#host = host;
    this.#service = service;
    this.#directory = directory;
  }

  /** Requests a certificate, and writes the files. @throws PlatformError, CommandFailedError */
  async renew(signal?: AbortSignal): Promise<IssuedCertificate> {
    this.#request ??= await newRequest();
    const { csr, key } = this.#request;
    const issued = await this.#platform.request('post', '/v1/identity/services/{service}/certificates', {
      path: { service: this.#service },
      body: { csr },
      idempotent: true,
      timeoutMs: this.#tenthOfLifetime(ANSWER_MS),
      signal,
    });
    try {
      writeCertificateFiles(this.#directory, { ...issued, key });
    } catch (cause) {
      throw new CommandFailedError(describeSystemError(cause, this.#directory) ?? describeError(cause), { cause });
    }
    this.#issued = issued;
    const { clock, random } = this.#host;
    const delayMs = renewalDelayMs(issued, random());
    this.#renewsAt = { wallClockMs: clock.wallClockMs() + delayMs, monotonicMs: clock.nowMs() + delayMs };
    return issued;
  }

  /** Renews when due, and when the CA changes, until the signal aborts. After a failure the files stay, and it tries again. */
  async keepRenewing(signal: AbortSignal, { failed, renewed }: RenewalListener): Promise<void> {
    let lastReason: string | undefined;
    while (!signal.aborted) {
      try {
        await this.#host.clock.sleep(this.#tenthOfLifetime(CHECK_MS), signal);
        if (await this.#isDue(signal)) renewed(await this.renew(signal));
        lastReason = undefined;
      } catch (error) {
        const reason = describeError(error);
        if (!signal.aborted && reason !== lastReason) failed(reason);
        lastReason = reason;
      }
    }
  }

  async #isDue(signal: AbortSignal): Promise<boolean> {
    const { clock } = this.#host;
    if (clock.wallClockMs() >= this.#renewsAt.wallClockMs || clock.nowMs() >= this.#renewsAt.monotonicMs) return true;
    const timeoutMs = this.#tenthOfLifetime(ANSWER_MS);
    const { bundle, issuerId } = await this.#platform.request('get', '/v1/identity/bundle', { timeoutMs, signal });
    return bundle !== this.#issued?.bundle || issuerId !== this.#issued.issuerId;
  }

  #tenthOfLifetime({ max, min }: { readonly min: number; readonly max: number }): number {
    if (this.#issued === undefined) return max;
    return Math.round(Math.min(max, Math.max(min, (this.#issued.expiresAtMs - this.#issued.issuedAtMs) / 10)));
  }
}

async function newRequest(): Promise<{ key: string; csr: string }> {
  const key = await generatePrivateKey();
  return { key: key.export({ type: 'pkcs8', format: 'pem' }).toString(), csr: await createSigningRequest(key) };
}

const CURRENT = '.current';
const GENERATION = /^\.certificate-[0-9a-f]{16}$/;

/** PEM texts. */
type CertificateTexts = Readonly<Record<keyof typeof CERTIFICATE_FILES, string>>;

/**
 * Replaces key, certificate and bundle together: each file is a link through `.current`, which one rename points at a new directory.
 * The previous directory stays for readers that have just resolved the link.
 */
function writeCertificateFiles(directory: string, texts: CertificateTexts): void {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const previous = targetOf(join(directory, CURRENT));
  const generation = `.certificate-${randomBytes(8).toString('hex')}`;
  mkdirSync(join(directory, generation));
  chmodSync(join(directory, generation), 0o755);
  for (const [part, name] of Object.entries(CERTIFICATE_FILES)) {
    const text = texts[part as keyof CertificateTexts];
    // The group is for a workload that runs as another user, as with fsGroup in a pod.
    replaceFile(join(directory, generation, name), Buffer.from(text), part === 'key' ? 0o640 : 0o644);
  }
  link(join(directory, CURRENT), generation);
  for (const name of Object.values(CERTIFICATE_FILES)) link(join(directory, name), join(CURRENT, name));
  for (const name of readdirSync(directory)) {
    const isOld = GENERATION.test(name) && name !== generation && name !== previous;
    if (isOld) rmSync(join(directory, name), { recursive: true, force: true });
  }
}

/** The names in the directory that `writeCertificateFiles` would replace, but did not write. */
function foreignFiles(directory: string): string[] {
  return Object.values(CERTIFICATE_FILES).filter((name) => {
    try {
      return readlinkSync(join(directory, name)) !== join(CURRENT, name);
    } catch (error) {
      return errorCodeOf(error) === 'EINVAL';
    }
  });
}

function link(path: string, target: string): void {
  if (targetOf(path) === target) return;
  const draft = `${path}.${process.pid}.tmp`;
  rmSync(draft, { force: true });
  symlinkSync(target, draft);
  renameDurably(draft, path);
}

function targetOf(path: string): string | undefined {
  try {
    return readlinkSync(path);
  } catch {
    return undefined;
  }
}
