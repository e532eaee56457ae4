import type { OptionNames } from '@corral/primitives';
import type { ConfigStoreOptions, PublishOptions, ReleaseRequest, ReleaseResult } from '../../records/types.js';
import { checkOptionNames } from '../../values/check-value.js';
import type { SourceFormat } from '../../values/documents.js';
import { InvalidInputError } from '../../values/errors.js';
import { asValues } from '../../values/formats/scalars.js';
import { type Scope, typeName } from '../../values/names.js';
import { checkTree, type ConfigTree, isTree } from '../../values/tree.js';
import type { ConfigClient } from '../../znodes/client-port.js';
import { ConfigStore } from '../config-store.js';
import { PUBLISH_OPTIONS, RELEASE_REQUEST } from '../store-options.js';

/** Which document is written, and how it is released. */
export interface PublishDocumentOptions
  extends
    PublishOptions,
    Omit<ReleaseRequest, 'scope' | 'changes'>,
    Pick<ConfigStoreOptions, 'root' | 'keys' | 'clock'> {
  /** The document's name. `main` by default. */
  readonly document?: string | undefined;
  /** Only subscribers with this profile see the document. */
  readonly profile?: string | undefined;
  /** The format of `values` if that is a string. Default: `yaml`, which also reads JSON. */
  readonly format?: SourceFormat | undefined;
}

const { scope: _scope, changes: _changes, ...NOTE } = RELEASE_REQUEST;
const OPTIONS: OptionNames<PublishDocumentOptions> = {
  document: true,
  profile: true,
  format: true,
  ...PUBLISH_OPTIONS,
  ...NOTE,
  keys: true,
  root: true,
  clock: true,
};

/**
 * Releases one document of a scope: an object, or a text. It replaces the document of the same name and profile whole; all other documents
 * stay. Subscribers see the release once it is valid for every known combination of profiles. `ConfigStore` releases several at once.
 *
 * `wait: {}` waits up to 30 s for 95 % of the present subscribers, and `wait: { share: 1 }` for all. A subscriber on a later release
 * counts as `superseded`, unless that release was withdrawn. A wait for a withdrawn release fails, and one without subscribers succeeds.
 *
 * @throws InvalidInputError | ParseError | ValidationError | TooLargeError: the configuration is invalid, and nothing was released
 * @throws ConflictError when the current release is not `expectedRelease`, or another client changed the same document at the same time
 */
export async function publish(
  client: ConfigClient,
  scope: Scope | string,
  values: ConfigTree | string,
  options: PublishDocumentOptions = {},
): Promise<ReleaseResult> {
  const { document: name = 'main', profile, format = 'yaml', root, keys, clock, signal, wait, ...note } = options;
  checkOptionNames(options, OPTIONS);
  const isText = typeof values === 'string';
  // One value a line, so that the history shows what has changed.
  const content = isText ? values : `${JSON.stringify(checkValues(values), checkNumber, 2)}\n`;
  const store = new ConfigStore(client, { keys, ...(root && { root }), ...(clock && { clock }) });
  return store.publish(
    { scope, changes: [{ profile, name, format: isText ? format : 'json', content }], ...note },
    { signal, wait },
  );
}

/** The whole document is replaced, so one value alone is a mistake. */
function checkValues(values: ConfigTree): ConfigTree {
  if (isTree(values)) return checkTree(values, 'values') as ConfigTree;
  const right = 'must be the whole document: an object such as { port: 8080 }, or a text in YAML';
  throw new InvalidInputError('values', `${right}; not ${typeName(values)}`);
}

/** A number whose digits readers would get as text was rounded before it came here. */
function checkNumber(key: string, value: unknown): unknown {
  if (typeof value !== 'number' || asValues(String(value), value) === value) return value;
  throw new InvalidInputError(`values.${key}`, 'must be text: a double does not hold all its digits');
}
