/** Runs the operator's `archive_command` and `restore_command` as PostgreSQL would. */
import { runTool } from '../../../tools/run-tool.js';
import type { DataDirectory } from '../data/data-directory.js';

/** Relative to the data directory, as `%p` is. */
const STAGE = 'pg_wal/corral';
const COMMAND_MS_MAX = 600_000;

export function expandCommand(command: string, path: string, name: string): string {
  const values: Readonly<Record<string, string>> = { p: path, f: name, r: '0'.repeat(24), '%': '%' };
  return command.replace(/%([pfr%])/g, (_, key: string) => values[key] ?? '');
}

/** The command is never interrupted by a change of role: a simple one would leave half a file in the archive. */
async function shell(data: DataDirectory, script: string, ...args: string[]): Promise<void> {
  const tool = { ...data.asOwner('sh', '-c', script, 'sh', ...args), name: 'sh', cwd: data.path() };
  await runTool(tool, AbortSignal.timeout(COMMAND_MS_MAX));
}

/** Archives a file from a copy that a rewind cannot change. Asynchronous archivers look for their work in `archive_status` beside it. */
export async function pushToArchive(
  data: DataDirectory,
  command: string,
  name: string,
  content: { readonly path: string } | { readonly text: string },
): Promise<void> {
  const [copy, ready] = [`${STAGE}/${name}`, `${STAGE}/archive_status/${name}.ready`];
  const [fill, source] = 'path' in content ? ['cat "$1"', content.path] : ['printf %s "$1"', content.text];
  try {
    await shell(
      data,
      `umask 077; rm -rf ${STAGE}/archive_status; mkdir -p ${STAGE}/archive_status && ${fill} > ${copy} && : > ${ready}`,
      source,
    );
    await shell(data, expandCommand(command, copy, name));
  } finally {
    await shell(data, `rm -f ${copy} ${ready}`).catch(() => undefined);
  }
}

/** False also if the archive is unreachable: a `restore_command` does not tell the two apart. An interrupted copy leaves a file that is too short. */
export async function isInArchive(data: DataDirectory, command: string, name: string, bytesMin = 1): Promise<boolean> {
  const copy = `${STAGE}/${name}.found`;
  const script = `umask 077; mkdir -p ${STAGE} && sh -c "$1" && test $(wc -c < ${copy}) -ge ${bytesMin}; found=$?; rm -f ${copy}; exit $found`;
  return shell(data, script, expandCommand(command, copy, name)).then(
    () => true,
    () => false,
  );
}
