/** This package has no public API. Its exports are for Corral's own packages, and may change in any release. */
export { editedDocuments, editsFor } from './consul/consul-edits.js';
export { type ExportedKey, readExports, selectKeys } from './consul/consul-export.js';
export { type Conversion, convertKeys, keysByScope, tableAfter } from './consul/consul-keys.js';
export { type PresentDocument, PresentScope } from './consul/consul-scope.js';
export { CONSUL_FORMATS, type ConsulOptions } from './consul/from-consul.js';
export { describeView, effectiveValues, mergedValues, type ParsedDocument } from './files/effective-values.js';
export { FORMATS, sourceFormatOf } from './files/format-of.js';
export { type ApolloOptions, fromApollo } from './files/from-apollo.js';
export { fromNacos, type NacosOptions } from './files/from-nacos.js';
export { fromSpring, type SpringOptions } from './files/from-spring.js';
export type { ImportedDocument, SourceFile } from './files/imported-document.js';
export { notPreserved, type Preserved, preserveValues } from './files/preserve-values.js';
export { readFiles } from './files/read-files.js';
export { hasCopies, shareValues, type StoredDocument } from './files/share-values.js';
export { noteOn, some, type Source } from './files/source.js';
export {
  copiesForGroups,
  findActiveFile,
  findUncopiedMember,
  isSectionOf,
  springFileDocuments,
} from './files/spring-file.js';
export { SpringImport } from './spring-zookeeper/spring-import.js';
export { SpringMirror } from './spring-zookeeper/spring-mirror.js';
export { SpringView, type SpringWriteResult } from './spring-zookeeper/spring-view.js';
export { ImportError } from './import-error.js';
