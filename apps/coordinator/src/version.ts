import { readFileSync, statSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** The ZooKeeper release whose behaviour clients and scripts can count on. */
export const ZOOKEEPER_VERSION = '3.8.0';

const manifest = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8')) as {
  readonly version: string;
  readonly gitHead?: string;
};

/** Corral's own version. */
export const CORRAL_VERSION = manifest.version;

/** The abbreviated commit. Bundles and tarballs record it; the compiler's output alone does not. */
export const CORRAL_COMMIT: string | undefined = manifest.gitHead?.slice(0, 8);

/**
 * The version as four-letter words print it: ZooKeeper's in front, because clients compare it, then ours.
 * The time is that of the build.
 */
export function fullVersion(): string {
  const built = statSync(fileURLToPath(import.meta.url)).mtime.toISOString();
  const build = CORRAL_COMMIT === undefined ? '' : `+${CORRAL_COMMIT}`;
  return `${ZOOKEEPER_VERSION}-corral-${CORRAL_VERSION}${build}, built on ${built.slice(0, 10)} ${built.slice(11, 16)} UTC`;
}
