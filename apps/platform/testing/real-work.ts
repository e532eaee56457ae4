/** Work that takes real time in other threads. Virtual time stands still meanwhile, so a slow machine changes no result. */
import { offLoop, offLoopWork } from '@corral/timing';
import { webcrypto } from 'node:crypto';

const WEB_CRYPTO = ['digest', 'exportKey', 'generateKey', 'importKey', 'sign', 'verify'];

/** The simulations of this process that run. The first one wraps WebCrypto, and the last one restores it. */
let watcherCount = 0;

/** Counts the calls of WebCrypto as real work, until the returned function is called. Tokens and certificates use it. */
export function watchWebCrypto(): () => void {
  const subtle = webcrypto.subtle as unknown as Record<string, (...args: unknown[]) => Promise<unknown>>;
  if ((watcherCount += 1) === 1) {
    for (const name of WEB_CRYPTO) {
      const original = subtle[name]!.bind(subtle);
      subtle[name] = (...args) => offLoop(original(...args));
    }
  }
  return () => {
    if ((watcherCount -= 1) === 0) for (const name of WEB_CRYPTO) delete subtle[name];
  };
}

/** Resolves when the work that runs now has ended; `undefined` if there is none. */
export function realWork(): Promise<unknown> | undefined {
  return offLoopWork.size === 0 ? undefined : Promise.allSettled(offLoopWork);
}

/** Node.js 26 does not list `readFile(path)` and `writeFile(path)` among its active resources, so their callers must use `offLoop`. */
export function isWaitingForFiles(): boolean {
  return process.getActiveResourcesInfo().some((kind) => kind.startsWith('FSReq') || kind === 'CloseReq');
}
