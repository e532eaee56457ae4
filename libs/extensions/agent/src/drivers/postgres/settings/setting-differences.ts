/** Compares the settings of members. `ALTER SYSTEM` and the files apply to one server only, so a failover would silently change whatever differs. */
import { MANAGED_SETTINGS } from './settings.js';

/** A short hash of each value that is not PostgreSQL's default, by name. Values may be secret, and this is stored in the ensemble. */
export type SettingHashes = Readonly<Record<string, string>>;

/**
 * These settings are not compared: those that belong to one host, those that the agent sets according to the server's role, and those of
 * the archive, which has a warning of its own.
 */
const NOT_COMPARED = new RegExp(
  `^(${[
    ...MANAGED_SETTINGS,
    'listen_addresses|cluster_name|data_directory|external_pid_file|.*_file|.*_dir|.*_directory|unix_socket_.*|log_filename|syslog_ident|max_stack_depth',
    'archive_mode|archive_command|archive_library|restore_command|recovery_.*|hot_standby_feedback|sync_replication_slots|synchronized_standby_slots',
    'wal_receiver_status_interval',
  ].join('|')})$`,
);

/**
 * The agent's own session overrides some settings, such as `statement_timeout`. For those, the files tell what applications get. Settings that the
 * server derives by itself have the source `default` or `override`.
 */
export const SETTING_HASHES_QUERY = `
  select coalesce(jsonb_object_agg(name, left(encode(sha256(textsend(value)), 'hex'), 6)), '{}') from (
    select name, boot_val, case when source in ('configuration file', 'command line', 'environment variable') then reset_val
      else (select setting from files where lower(files.name) = lower(running.name) order by seqno desc limit 1) end value
    from pg_settings running where source not in ('default', 'override')) chosen
  where value is distinct from boot_val and value is not null`;

export const comparedOf = (hashes: SettingHashes): SettingHashes =>
  Object.fromEntries(Object.entries(hashes).filter(([name]) => !NOT_COMPARED.test(name)));

/** Warns about settings that differ from the primary's. A primary that has not reported yet causes no warning. */
export function differenceWarning(own: SettingHashes, primary: SettingHashes | undefined): string | false {
  if (primary === undefined) return false;
  const names = Object.keys(comparedOf({ ...own, ...primary })).filter((name) => own[name] !== primary[name]);
  return (
    names.length > 0 &&
    `these settings differ from the primary's, so a failover would change them: ${names.sort().join(', ')}; make them equal`
  );
}
