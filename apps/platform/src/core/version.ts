import { readFileSync } from 'node:fs';

const { version, gitHead } = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8')) as {
  readonly version: string;
  readonly gitHead?: string;
};

/** The platform's version. */
export const PLATFORM_VERSION: string = version;

/** With the abbreviated commit, which only bundles and tarballs record. */
export const PLATFORM_BUILD: string = gitHead === undefined ? version : `${version}+${gitHead.slice(0, 8)}`;
