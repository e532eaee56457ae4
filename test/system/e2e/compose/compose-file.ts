/** Reads docker-compose.yml. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { repositoryRoot } from '../../../harness/repository.js';

/** A service of the file, as far as a process needs it. */
export interface ComposeService {
  /** If this is absent, the service uses the entry point of the image. */
  readonly entrypoint?: readonly string[];
  readonly command: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  readonly ports?: readonly string[];
  readonly read_only?: boolean;
  readonly tmpfs?: readonly string[];
  readonly user?: string;
  readonly volumes: readonly (string | ComposeVolume)[];
  readonly depends_on?: Readonly<Record<string, { readonly condition: string }>>;
  readonly healthcheck?: {
    /** `CMD`, then a command line. */
    readonly test: readonly string[];
  };
}

/** A volume in Compose's long syntax, which can name a subdirectory of the volume. */
export interface ComposeVolume {
  readonly source: string;
  readonly target: string;
  readonly read_only: boolean;
  readonly volume: { readonly subpath: string };
}

/** Reads the services. */
export function readComposeServices(): ReadonlyMap<string, ComposeService> {
  const text = readFileSync(join(repositoryRoot(), 'docker-compose.yml'), 'utf8');
  const { services } = parse(text, { merge: true }) as { services: Readonly<Record<string, ComposeService>> };
  return new Map(Object.entries(services));
}

/** The directories that a service sees, by their place in its container: `name` or `name/subpath` of a volume. */
export function volumesOf({ volumes }: ComposeService): ReadonlyMap<string, string> {
  return new Map(
    volumes.map((each) => {
      if (typeof each !== 'string') return [each.target, `${each.source}/${each.volume.subpath}`];
      const [source = '', target = ''] = each.split(':');
      return [target, source];
    }),
  );
}

/** Returns the places of the volumes that a service may write to. Docker adds an anonymous one for each `VOLUME` of the image. */
export function writableTargetsOf({ volumes }: ComposeService): string[] {
  const named = volumes.flatMap((each) => {
    if (typeof each !== 'string') return each.read_only ? [] : [each.target];
    const [, target = '', mode] = each.split(':');
    return mode === 'ro' ? [] : [target];
  });
  return [...new Set([...named, ...imageVolumes()])];
}

function imageVolumes(): string[] {
  const [, list = '[]'] = /^VOLUME (.*)$/m.exec(readFileSync(join(repositoryRoot(), 'Dockerfile'), 'utf8')) ?? [];
  return JSON.parse(list) as string[];
}
