/** This package has no public API. Its exports are for Corral's own packages, and may change in any release. */
import type * as api from './providers.js';

export { type ConsulAccess, ConsulClient, ConsulSide } from './bridge/consul-side.js';
export { CorralSide } from './bridge/corral-side.js';
export { Mirror } from './bridge/mirror.js';
export type { HttpTransport } from './http/consul-call.js';
export type { ConsulServer } from './http/consul-server.js';
export { editKeys, isPropertyName } from './keys/edit-keys.js';
export { type KeyDocument, parseAsTexts } from './keys/key-documents.js';
export { guessDataFormat, isLooseScope, placeOfKey, scopeOfKey } from './keys/key-place.js';
export { KeyRelease, linesOf } from './keys/key-release.js';
export {
  digestOfText,
  emptyKeyTable,
  encodeKeyTable,
  FILE_DOCUMENT,
  isUint64,
  KEY_TABLE,
  type KeyRow,
  type KeyTable,
  type KeyValue,
  keyValueOf,
  PROPERTIES_DOCUMENT,
  secretId,
} from './keys/key-table.js';
export { ScopeKeys } from './keys/scope-keys.js';
export { hasSecrets, secretNamesOf, textsByName } from './keys/suppliers.js';
export { ConsulPlatform, Ensemble as ConsulEnsemble } from './platform.js';

/** Loads the server of Consul's API, and with it NestJS. */
export const loadConsulApi = (): Promise<typeof api> => import('./providers.js');
export { consulExtrasOf, consulStatusOf } from './consul-fields.js';
