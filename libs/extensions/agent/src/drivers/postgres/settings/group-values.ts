/** Turns a release of the group's configuration into lines of `postgresql.auto.conf`. */
import { type Assignments, ownAssignment } from './auto-conf.js';
import { unsafeSettings } from '../checks/condition.js';
import { MANAGED_SETTINGS } from './settings.js';

export type GroupValues = Readonly<Record<string, string>>;

/** This setting lists the names that the group has set. It is in the same file, so it stays true through a copy, a rewind and a restore. */
const OWNED = 'corral.group_settings';
const NAME = /^[a-z_]\w*(\.[a-z_]\w*)*$/;
/** These belong to the agent or to one host, or are directives that read other files. */
const RESERVED = new RegExp(
  `^(${[
    ...MANAGED_SETTINGS,
    'corral\\..*|recovery_target.*|wal_receiver_status_interval|sync_replication_slots|synchronized_standby_slots',
    'listen_addresses|data_directory|config_file|include|include_dir|include_if_exists',
  ].join('|')})$`,
);

const isScalar = (value: unknown): boolean => ['string', 'number', 'boolean'].includes(typeof value);

/** The settings of extensions have dots in their names, so a configuration stores them as nested values. */
function entriesOf(tree: object, prefix: string): (readonly [string, string])[] {
  return Object.entries(tree).flatMap(([key, value]: [string, unknown]) => {
    const name = prefix + key.toLowerCase();
    if (value === null) return [];
    if (typeof value === 'object' && !Array.isArray(value)) return entriesOf(value, `${name}.`);
    const parts = [value].flat();
    const text = parts.map(String).join(', ');
    if (!NAME.test(name)) throw new Error(`${JSON.stringify(name)} is not the name of a PostgreSQL setting`);
    if (RESERVED.test(name)) throw new Error(`${name} belongs to the agent or to one server; remove it`);
    if (!parts.every(isScalar) || /[\n\r\0]/.test(text))
      throw new Error(`${name} must be one line of text, a number, a boolean or a list of those`);
    return [[name, text] as const];
  });
}

/** @throws if a value is malformed, reserved or unsafe */
export function groupValuesOf(tree: object, synchronousCount: number): GroupValues {
  const settings = Object.fromEntries(entriesOf(tree, ''));
  const [unsafe] = unsafeSettings({ settings }, synchronousCount);
  if (unsafe !== undefined) throw new Error(unsafe);
  return settings;
}

/** Sets the group's values, and removes those that it no longer has. `own` are the settings of the agent's file, which take precedence. */
export function groupAssignments(
  values: GroupValues,
  present: ReadonlyMap<string, string>,
  own: GroupValues,
): Assignments {
  // The agent needs the feedback while it copies logical slots.
  const isOverridden = (name: string): boolean =>
    Object.hasOwn(own, name) || (name === 'hot_standby_feedback' && present.get('sync_replication_slots') === 'on');
  const names = Object.keys(values).sort();
  const touched = [...(present.get(OWNED)?.split(',') ?? []), ...names].filter((name) => !isOverridden(name));
  const entries = touched.flatMap((name) => Object.entries(ownAssignment(present, name, values[name])));
  return { ...Object.fromEntries(entries), [OWNED]: names.join(',') || undefined };
}
