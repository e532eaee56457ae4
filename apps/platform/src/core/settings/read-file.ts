/** Reads the `platform:` group of a corral.yaml. */
import type { ConfigurationProblem } from '@corral/primitives';
import { readSettingsFile, type WrittenValue, YamlSettings } from '@corral/server-kit';
import * as yaml from 'yaml';
import { settings } from './setting.js';

/** These groups are read elsewhere, because the operator chooses their keys. */
const OPEN_GROUPS = ['platform.gates', 'platform.webhooks'];

/** What a file says, before it is validated. */
export interface FileReading {
  readonly values: readonly WrittenValue[];
  readonly problems: readonly ConfigurationProblem[];
  /** The group `gates`, as plain values. */
  readonly gates: unknown;
  readonly webhooks?: unknown;
}

/** Reads the file; the groups beside `platform` are the coordinator's. @throws ConfigurationError when it cannot be read. */
export function readPlatformFile(file: string): FileReading {
  const source = new YamlSettings(yaml, readSettingsFile(file, 'a corral.yaml'));
  const current = settings.map(({ path }) => `platform.${path}`);
  const { problems, values } = source.read(
    new Map(settings.map((each) => [`platform.${each.path}`, each])),
    (path, pair) =>
      path === 'platform'
        ? !yaml.isMap(pair.value) && !yaml.isScalar(pair.value)
        : path === source.keyOf(pair) || OPEN_GROUPS.includes(path),
    [...current, ...OPEN_GROUPS],
  );
  // This key applies to both the coordinator and the platform.
  if (source.document.get('insecure') === true)
    values.unshift({ property: 'isInsecure', value: true, key: 'insecure' });
  const group = source.syntaxErrors.length === 0 ? source.document.get('platform') : undefined;
  const { gates, webhooks } = yaml.isMap(group) ? (group.toJSON() as Readonly<Record<string, unknown>>) : {};
  return { values, problems, gates, webhooks };
}
