/**
 * What Corral does worse than its users may expect, and the judges forgive. A judge can excuse the product only by naming an entry of
 * this list, and every run counts how often it did. The list may be long; README.md says how to add to it.
 */
export const KNOWN_LIMITS = {
  // Faults of Corral's servers.
  'stale-view':
    'While the members have no quorum or no platform works, lists of instances stay as they were. So do those of a platform that is frozen or cut off.',
  'catching-up':
    'After a fault of the servers, clients need up to 8 s to reconnect and catch up, and a restarted platform needs up to 9 s more.',
  'command-fails':
    'A command or a wait for a release can fail during a fault of the servers and shortly after it, even if another platform works.',
  'session-ends':
    'An outage of a member can end the session of a healthy process. It is then reported as lost, and missing until it has registered again.',
  'first-list':
    'A platform that starts at the end of a long outage of the members can lack instances with a session in its first list.',
  'lost-goodbye':
    'A process that shuts down gracefully during a fault of the servers can be reported as lost, or as having rejected its release.',

  // Calls.
  'stop-in-outage':
    'If an instance stops or is drained during a fault of the servers, callers may keep calling it until 20 s after the fault.',
  'start-in-outage':
    'An instance that starts or returns to service during a fault of the servers may get no calls until 20 s after the fault. If it is the only one, calls fail.',
  'evacuation-in-outage':
    'During a fault of the servers, an evacuation can succeed although a caller that Corral cannot reach still calls the host.',
  'dns-needs-platform':
    'While no platform answers, names do not resolve, so calls through DNS fail as soon as the cached answer has expired.',
  'kept-connection':
    'A drain does not close the connections that a caller keeps through a TCP proxy. They go on carrying calls, and can block an evacuation.',
  'run-registers-late':
    '`corral run` registers a program up to 1.5 s after it is ready. A rolling update without `minReadySeconds` can leave no instance for that time.',

  // Dead and failing instances.
  'slow-return': 'After its host was cut off, an instance needs up to 30 s to be listed again with its true health.',
  'dead-with-election':
    'Each election of a leader gives a dead instance with a session its whole timeout again, so it stays listed for longer.',
  'dead-with-platform':
    'An instance with a lease that dies at about the same time as a platform stays listed for up to 12 s longer, and more if a leader is elected meanwhile.',
  'dead-in-series':
    'If platforms fail one after another around the death of an instance with a lease, it stays listed for its time to live after Corral has noticed the last failure.',
  'self-preservation':
    'When three or more instances of a service die together, they are listed for up to 10 s longer, because Corral suspects the network first.',
  'checks-start-again':
    'A fault of the servers starts the count of passed and failed checks again, so a change of health shows later.',
  'first-check-waits':
    "A new instance may wait 12 s for its first check if a platform has just failed. Consul's clients see it as critical meanwhile.",
  'many-failing-checks':
    'If three or more instances fall ill during an outage, they get calls for two more rounds of checks.',
  'run-reports-late':
    'While a platform is failing, a change of health that `corral run` reports can take 12 s longer to reach callers.',
  'late-revocation':
    'An instance whose token is revoked stays listed for up to 30 s after the last fault of the servers, instead of 30 s after the revocation.',

  // Planned work.
  'drain-ends-at-restart':
    "An operator's drain ends when `corral run` restarts the program, so the instance gets calls again.",
  'restarts-in-turn':
    'For up to two minutes after a release, `corral run` may take a healthy instance out of service, because the replicas restart in turn.',
  'approval-lingers': 'An approval of `may-stop` can block an evacuation for a minute after the instance has returned.',
  'unmatched-host':
    'An evacuation can be refused if containers report their own host names, or if the members are listed under other names than their hosts.',

  // Releases.
  'stale-report':
    'During a fault of the servers and shortly after it, a report about releases and subscribers can be out of date by any time.',
  'absent-subscriber':
    'A subscriber that starts during a fault of the servers, or that the fault keeps away for its time to live, does not count for rollouts and reports. Its predecessor may be listed in its place.',
  'withdrawn-at-start':
    'A process that starts during a fault of the servers can get a release that was already withdrawn.',
  'second-victim':
    'If a release crashes its canary during a fault of the servers, another process can get the release before the crash is noticed.',
  'listed-twice':
    'If a process is restarted while its host is cut off and a platform is failing, its name can later be listed twice, until the time to live of the ended process is over.',
  'vanished-poller':
    'A subscriber that polls, and whose host vanishes, stays listed for up to 20 s longer than its time to live.',
  'anonymous-canary':
    'The crash of a subscriber that sends no incarnation looks like a graceful restart, so it does not fail the stage.',
  'canary-per-profile':
    'Each combination of profiles gets a canary of its own, so a stage can harm more processes than its text says.',
  'stand-in-canary':
    'If no process with the same profiles has the labels of the last stage, that stage takes one without those labels.',
  'drained-canary':
    'A stage gives the release to one more process for each canary that is drained, or is unregistered beside registered ones.',
  'idle-canary':
    'A canary that gets no calls can pass a stage, so a flaw that only calls bring out can reach the whole fleet. The gate `requests` prevents that.',
  'wait-misses-crash':
    '`--wait` succeeds when the subscribers have applied the release. Unless they run under `corral run`, it misses a crash that follows.',
  'run-on-trial':
    '`corral run` reports a release only when its program has been healthy on it. Until then it is listed with the previous release, or not at all.',
  'run-retracts':
    'While `corral run` stops a program that fails on a release, it is already listed and counted with the previous release.',
  'run-ends-as-lost':
    '`corral run` is reported as lost, even after a graceful stop, if its program is ill or has just crashed or rejected a release.',

  // The timeline.
  'timeline-gap': 'The timeline can lack events if a server has failed.',
  'short-life':
    'An instance that lives for less than 3 s can be missing from the timeline, or appear without its incarnation.',
  'false-failing-check':
    'A platform that is cut off or frozen, or an outage, can put a failing check of a healthy instance on the timeline.',

  // Databases.
  'asynchronous-primary':
    'Unless failsafe mode is on, a primary without synchronous standbys stops committing during an outage of Corral, and may be replaced after it.',
  'no-spare-standby':
    'Unless `continueAloneAfterMs` is set, a synchronous group without a spare standby can stop committing while any of its servers is away.',
  'two-database-faults': 'After two faults at once, commits can stop until the faults are repaired.',
  'database-split': 'While the network between the servers of a group is split, commits can stop until it is repaired.',
  'deposed-primary':
    'A synchronous primary can accept writes for 0.5 s after its successor was promoted. It cannot acknowledge them.',
  'former-primary': 'A failover can pass over the previous primary, even if that server has more of the log.',
  'upgrade-hands-over': 'If a fault meets the upgrade of its agent, a healthy primary can be replaced.',
  quarantine:
    'After several failovers in a row, a whole group is not ready for the next one. The wait begins at a minute, and doubles with each failover.',

  // Consul's clients.
  'consul-after-fault':
    "A fault of the servers starts the time again that Corral takes to notice a dead or returned service of Consul's clients, and to deregister it.",
  'consul-never-probed':
    'A service without a check keeps passing if its host vanishes before Corral has reached it once, because it looks like one behind a firewall.',
  'consul-unreachable':
    '`DeregisterCriticalServiceAfter` does not count the time in which the host is unreachable, and starts again when the host returns.',
} as const;

export type KnownLimit = keyof typeof KNOWN_LIMITS;
