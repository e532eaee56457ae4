import { isDenied, literal } from '../server/connections.js';
import { groupValuesOf } from './group-values.js';
import type { Parts } from '../parts.js';

const LOAD_MS_MAX = 10_000;
/** The settings that name libraries for each new session, with the directory of a bare name. */
const DIRECTORIES = { session_preload_libraries: '', local_preload_libraries: '$libdir/plugins/' };

/** Loads a release's libraries in one session, because a missing one passes a reload and then fails every login. @throws PostgreSQL's error */
export async function checkSessionLibraries({ connections, context, server }: Parts, tree: object): Promise<void> {
  const values = groupValuesOf(tree, context.synchronousCount);
  const paths = Object.entries(DIRECTORIES).flatMap(([setting, directory]) =>
    (values[setting]?.split(',') ?? [])
      .map((name) => name.trim().replace(/^"(.*)"$/, '$1'))
      .filter((name) => name !== '')
      .map((name) => (name.includes('/') ? name : directory + name)),
  );
  if (paths.length === 0 || !server.isReady) return;
  const sql = paths.map((path) => `load ${literal(path)}`).join('; ');
  await connections.askOnce(sql, AbortSignal.timeout(LOAD_MS_MAX)).catch((error: unknown) => {
    // A server that refuses the login says nothing about the release, which may be the very repair.
    if (!isDenied(error)) throw error;
  });
}
