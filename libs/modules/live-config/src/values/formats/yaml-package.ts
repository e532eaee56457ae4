import { createRequire } from 'node:module';
import type * as Yaml from 'yaml';

let loaded: typeof Yaml | undefined;

/** The package `yaml`, loaded with the first document: a start reads 70 files less. A CommonJS bundle has no `import.meta.url`, so only a call may read it. */
export function yamlPackage(): typeof Yaml {
  return (loaded ??= createRequire(import.meta.url)('yaml') as typeof Yaml);
}
