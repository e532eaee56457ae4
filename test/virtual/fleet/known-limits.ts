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
  'lost-goodbye':
    'A process that shuts down gracefully during a fault of the servers can be reported as lost, or as having rejected its release.',

  // Calls.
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
  'dead-in-series':
    'If platforms fail one after another around the death of an instance with a lease, it stays listed for its time to live after Corral has noticed the last failure.',
  'self-preservation':
    'When three or more instances of a service die together, they are listed for up to 10 s longer, because Corral suspects the network first.',
  'checks-start-again':
    'A fault of the servers starts the count of passed and failed checks again, so a change of health shows later.',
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

  // Releases.
  'stale-report':
    'During a fault of the servers and shortly after it, a report about releases and subscribers can be out of date by any time.',
  'absent-subscriber':
    'A subscriber that starts during a fault of the servers, or that the fault keeps away for its time to live, does not count for rollouts and reports. Its predecessor may be listed in its place.',
  'anonymous-canary':
    'The crash of a subscriber that sends no incarnation looks like a graceful restart, so it does not fail the stage.',
  'canary-per-profile':
    'Each combination of profiles gets a canary of its own, so a stage can harm more processes than its text says.',
  'stand-in-canary':
    'If no process with the same profiles has the labels of the last stage, that stage takes one without those labels.',
  'drained-canary':
    'A stage gives the release to one more process for each canary that is drained, or is unregistered beside registered ones.',
  'run-on-trial':
    '`corral run` reports a release only when its program has been healthy on it. Until then it is listed with the previous release, or not at all.',
  'run-retracts':
    'While `corral run` stops a program that fails on a release, it is already listed and counted with the previous release.',
  'run-ends-as-lost':
    '`corral run` is reported as lost, even after a graceful stop, if its program is ill or has just crashed or rejected a release.',

  // The timeline.
  'timeline-gap': 'The timeline can lack events if a server has failed.',

  // Databases.
  'asynchronous-primary':
    'Unless failsafe mode is on, a primary without synchronous standbys stops committing during an outage of Corral, and may be replaced after it.',
  'two-database-faults': 'After two faults at once, commits can stop until the faults are repaired.',

  // Consul's clients.
  'consul-unreachable':
    '`DeregisterCriticalServiceAfter` does not count the time in which the host is unreachable, and starts again when the host returns.',
} as const;

export type KnownLimit = keyof typeof KNOWN_LIMITS;
