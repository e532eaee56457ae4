/** Corral depends on none of the libraries that it adapts, and a minifier renames their classes. So they are known by their members. */
import { ConfigUsageError } from '@corral/sdk/internal';
import type { ModulesContainer } from '@nestjs/core';
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';

export function hasMembers(object: unknown, members: readonly string[]): boolean {
  return members.every((member) => member in Object(object));
}

/**
 * Returns the instances of the provided classes that have these methods. The classes are asked instead of the instances, because other
 * providers may be proxies. A test's mock is no instance of its class, and is left out.
 */
export function instancesWith(modules: ModulesContainer, methods: readonly string[]): object[] {
  const found = [...modules.values()]
    .flatMap(({ providers }) => [...providers.values()])
    .filter(({ token }) => typeof token === 'function' && hasMembers(token.prototype, methods))
    .filter(({ instance, token }) => instance instanceof (token as new () => object));
  return [...new Set(found.map(({ instance }) => instance as object))];
}

/**
 * Returns the object with the type that an adapter needs.
 * @throws ConfigUsageError if a member is missing, because a drain that silently does nothing loses messages
 */
export function requireMembers<Members>(
  library: string,
  object: unknown,
  members: readonly (keyof Members & string)[],
): Members {
  const missing = members.filter((member) => !hasMembers(object, [member]));
  if (missing.length === 0) return object as Members;
  throw unsupportedVersion(library, `it lacks ${missing.join(', ')}`);
}

export function unsupportedVersion(library: string, cause: string): ConfigUsageError {
  return new ConfigUsageError(
    `Corral cannot start and stop the work of ${library} ${installedVersionOf(library)}, because ${cause}; ` +
      'install a version that the manual lists under "Sources of work"',
  );
}

/** The file is read by its path, because many packages do not export it. A bundle may have no such file. */
function installedVersionOf(library: string): string {
  const folders = createRequire(resolve(process.argv[1] ?? 'main.js')).resolve.paths(library) ?? [];
  const file = [...folders, resolve('node_modules')]
    .map((folder) => join(folder, library, 'package.json'))
    .find((path) => existsSync(path));
  return file === undefined
    ? 'in this version'
    : (JSON.parse(readFileSync(file, 'utf8')) as { version: string }).version;
}
