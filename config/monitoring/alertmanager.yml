# Inhibition rules for Alertmanager, so that one incident pages once. Add them and the inner route to your own file, and keep your receivers.
# If several clusters share an Alertmanager, give each one's Prometheus the external label `cluster`, or their alerts mute each other.
route:
  receiver: on-call
  group_by: [alertname, cluster]
  routes:
    # A rule mutes only what has not been sent. These warnings fire up to five minutes before the critical alert of the same incident.
    - matchers: ['alertname =~ "Corral(Member|Platform)Down"']
      group_wait: 6m
receivers:
  - name: on-call
inhibit_rules:
  # Without a leader, all that needs the ensemble fails too. The alert names the hosts that are down.
  - source_matchers: ['alertname = CorralNoLeader']
    target_matchers:
      - 'alertname =~ "Corral(MemberDown|QuorumAtRisk|PlatformDown|NoPlatform|PlatformWithoutEnsemble|PlatformErrors|ElectionsRepeat|SelfPreservation|BackupOld)"'
    equal: [cluster]
  # A full disk takes its host's member out, and the platform beside it. It must not mute CorralQuorumAtRisk, whose cause may be another host.
  - source_matchers: ['alertname = CorralDiskFull']
    target_matchers:
      - 'alertname =~ "Corral(DiskFilling|SnapshotFailed|MemberDown|PlatformDown|PlatformWithoutEnsemble|PlatformErrors|ElectionsRepeat|SlowLogSync|SlowWrites)"'
    equal: [cluster, instance]
  # The critical alert names the hosts that are down.
  - source_matchers: ['alertname = CorralQuorumAtRisk']
    target_matchers: ['alertname = CorralMemberDown']
    equal: [cluster]
  # One process is both the member and the platform of a host.
  - source_matchers: ['alertname = CorralMemberDown']
    target_matchers: ['alertname = CorralPlatformDown']
    equal: [cluster, instance]
  - source_matchers: ['alertname = CorralFailoverNoStandby']
    target_matchers: ['alertname =~ "CorralFailover(NotReady|CommitsBlocked)"']
    equal: [cluster, group]
