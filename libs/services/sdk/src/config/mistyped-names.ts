/**
 * Any scope and any profile can be subscribed to, because a service may precede its configuration. A process with a mistyped name would
 * therefore start on its built-in defaults, or on the values without a profile, such as another database.
 */
import type { Api } from '@corral/api';
import type { ConfigTree, Scope } from '@corral/live-config';
import { activeProfilesIn, describeScope, isMisspeltProfile, isSlipOf } from '@corral/live-config/internal';
import { linkSignals, type Timers, withLimit } from '@corral/timing';
import type { Ports } from '../ports/ports.js';
import { ConfigUsageError } from './config-errors.js';
import { findMissedProfile } from './missed-profile.js';

/** A start goes on without the check after this time. */
const CHECK_MS_MAX = 5000;

export interface Subscribed {
  readonly namespace: string;
  readonly application: string;
  readonly profiles?: readonly string[] | undefined;
}

/** The configuration on which a process is about to start. */
interface FirstRelease {
  readonly release: number;
  readonly defaultsRelease: number;
  readonly source: string;
  readonly values: ConfigTree;
}

interface Reader {
  readonly config: Api['config'];
  readonly signal: AbortSignal;
}

/**
 * Refuses a scope or a profile that has no configuration, and looks like a misspelling of one that has. It also refuses a process that must
 * name Spring's active profile. What the process cannot read, as in an outage or with a narrow token, refuses nothing.
 * @throws ConfigUsageError
 */
export async function checkNamesAreMeant(
  { config }: Api,
  timers: Timers,
  subscribed: Subscribed,
  first: FirstRelease,
): Promise<void> {
  const hasProfiles = (subscribed.profiles ?? []).length > 0;
  const active = hasProfiles ? [] : activeProfilesIn(first.values);
  if (first.source === 'local-copy' || (first.release > 0 && !hasProfiles && active.length === 0)) return;
  const problem = await withLimit(timers, CHECK_MS_MAX, [], async (signal) => {
    const reader = { config, signal };
    const ofScope = first.release === 0 ? await findScopeSlip(reader, subscribed, first).catch(none) : undefined;
    if (ofScope !== undefined) return ofScope;
    if (hasProfiles) return findProfileSlip(reader, subscribed, first);
    const { application, namespace } = subscribed;
    return active.length > 0 ? findMissedProfile(reader, { namespace, application }, active) : undefined;
  }).catch(none);
  if (problem !== undefined) throw new ConfigUsageError(problem);
}

const none = (): undefined => undefined;

async function findScopeSlip(reader: Reader, own: Subscribed, first: FirstRelease): Promise<string | undefined> {
  const { config, signal } = reader;
  const { application, namespace } = own;
  const { applications } = await config.applications({ namespace }, { signal });
  const isNewNamespace = applications.length === 0 && first.defaultsRelease === 0;
  const { namespaces } = isNewNamespace ? await config.namespaces({}, { signal }) : { namespaces: [] };
  const candidates = [
    ...applications.filter((each) => isSlipOf(application, each)).map((each) => ({ namespace, application: each })),
    ...namespaces.filter((each) => isSlipOf(namespace, each)).map((each) => ({ namespace: each, application })),
  ];
  for (const meant of candidates) {
    if ((await config.status(meant, { signal })).release === 0) continue;
    return `${describeScope(own)} has no release, and looks like a misspelling of ${describeScope(meant)}; correct the name, or publish its configuration with --force`;
  }
  return undefined;
}

async function findProfileSlip(reader: Reader, own: Subscribed, first: FirstRelease): Promise<string | undefined> {
  const { application, namespace, profiles = [] } = own;
  const profilesOf = async (scope: Scope, release: number): Promise<string[]> => {
    if (release === 0) return [];
    const { documents } = await reader.config.documents({ ...scope, release }, { signal: reader.signal });
    return documents.flatMap(({ profile }) => profile ?? []);
  };
  const stored = await profilesOf({ namespace, application }, first.release);
  if (profiles.every((profile) => stored.includes(profile))) return undefined;
  stored.push(...((await profilesOf({ namespace }, first.defaultsRelease).catch(none)) ?? []));
  for (const profile of profiles.filter((each) => !stored.includes(each))) {
    const meant = stored.find((each) => isMisspeltProfile(profile, each) && !profiles.includes(each));
    if (meant !== undefined)
      return `the profile ${profile} has no values, and looks like a misspelling of ${meant}; correct the name, or set a value for it with --force`;
  }
  return undefined;
}

/** Returns ports whose subscriptions check their names before anything gets the first release. */
export function checkingNames(ports: Ports): Ports {
  const { api, configuration, connection } = ports;
  const subscribe: Ports['configuration']['subscribe'] = async (scope, options) => {
    // The API knows only the usual root.
    if (options.root !== undefined) return configuration.subscribe(scope, options);
    const refused = new AbortController();
    let checking: Promise<void> | undefined;
    const check = (first: FirstRelease): Promise<void> =>
      (checking ??= checkNamesAreMeant(api, connection.clock, { ...scope, profiles: options.profiles }, first));
    const { apply } = options;
    // A supervisor starts its program before the subscription resolves. Aborting keeps the refusal from counting against the release.
    const checkAndApply: typeof apply = async (snapshot, superseded) => {
      await check(snapshot).catch((error: unknown) => refused.abort(error));
      refused.signal.throwIfAborted();
      return apply!(snapshot, superseded);
    };
    const guarded = apply && { apply: checkAndApply, signal: linkSignals(refused.signal, options.signal).signal };
    const subscription = await configuration.subscribe(scope, { ...options, ...guarded }).catch((error: unknown) => {
      throw refused.signal.aborted ? refused.signal.reason : error;
    });
    try {
      await check(subscription.current);
      return subscription;
    } catch (error) {
      await subscription.close?.();
      throw error;
    }
  };
  return { ...ports, configuration: { subscribe } };
}
