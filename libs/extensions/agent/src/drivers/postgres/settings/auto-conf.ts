/** Edits the text of `postgresql.auto.conf`, which overrides all other files and is shared with `ALTER SYSTEM`. */

/** `undefined` removes a setting. */
export type Assignments = Readonly<Record<string, string | undefined>>;

const ASSIGNMENT = /^\s*([\w.]+)\s*=?\s*(?:'((?:[^'\\]|\\.|'')*)'|([^\s#]*))/;
/** `ALTER SYSTEM` drops comments and keeps custom settings, so one of those holds a suspended line: `=VALUE`, or nothing if there was no line. */
const SUSPENDED = 'corral.suspended_';

const nameOf = (line: string): string | undefined => ASSIGNMENT.exec(line)?.[1]?.toLowerCase();

/** The last value of each setting. */
export function parseAutoConf(text: string): Map<string, string> {
  const assignments = text.split('\n').flatMap((line): [string, string][] => {
    const [, name, quoted, bare = ''] = ASSIGNMENT.exec(line) ?? [];
    return name === undefined ? [] : [[name.toLowerCase(), quoted?.replace(/['\\](.)/g, '$1') ?? bare]];
  });
  return new Map(assignments);
}

/** Returns the same text if every value is right already, so that the agent does not rewrite what `ALTER SYSTEM` has only reordered. */
export function withAssignments(text: string, assignments: Assignments): string {
  const present = parseAutoConf(text);
  const changes = new Map(Object.entries(assignments).filter(([name, value]) => present.get(name) !== value));
  if (changes.size === 0) return text;
  const kept = text.split('\n').filter((line) => line !== '' && !changes.has(nameOf(line) ?? ''));
  const added = [...changes].flatMap(([name, value]) =>
    value === undefined ? [] : `${name} = '${value.replace(/['\\]/g, '$&$&')}'`,
  );
  return `${[...kept, ...added].join('\n')}\n`;
}

/** The operator's own value in this file, whether it is suspended or not. */
export function ownValueOf(present: ReadonlyMap<string, string>, name: string): string | undefined {
  const [value, saved] = [present.get(name), present.get(SUSPENDED + name)];
  // A value beside the saved one was set later.
  if (saved === undefined || (value !== undefined && value !== '')) return value;
  return saved === '' ? undefined : saved.slice(1);
}

/** Switches a setting off, or on again, without losing the operator's value. `configured` takes that value's place. */
export function suspension(
  present: ReadonlyMap<string, string>,
  name: string,
  isSuspended: boolean,
  configured: string | undefined,
): Assignments {
  const own = configured ?? ownValueOf(present, name);
  if (!isSuspended) return { [name]: own, [SUSPENDED + name]: undefined };
  return { [name]: '', [SUSPENDED + name]: own === undefined ? '' : `=${own}` };
}

/** Sets or removes the operator's value of a setting, and leaves it suspended if it is. */
export const ownAssignment = (
  present: ReadonlyMap<string, string>,
  name: string,
  value: string | undefined,
): Assignments => (present.has(SUSPENDED + name) ? suspension(new Map(), name, true, value) : { [name]: value });
