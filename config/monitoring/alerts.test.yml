# promtool test rules alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 30s
tests:
  - name: one of three members is down
    interval: 30s
    input_series:
      - { series: 'up{job="corral", instance="zk1"}', values: '1x30' }
      - { series: 'up{job="corral", instance="zk2"}', values: '1x30' }
      - { series: 'up{job="corral", instance="zk3"}', values: '1 0x30' }
      - { series: 'corral_mode{instance="zk1", mode="leader"}', values: '1x30' }
      - { series: 'corral_voters{instance="zk1"}', values: '3x30' }
      - { series: 'corral_learner_synced{instance="zk1", member="2", role="follower"}', values: '1x30' }
      - { series: 'corral_learner_synced{instance="zk1", member="4", role="observer"}', values: '1x30' }
    alert_rule_test:
      - { eval_time: 1m, alertname: CorralMemberDown, exp_alerts: [] }
      - eval_time: 2m
        alertname: CorralMemberDown
        exp_alerts:
          - exp_labels: { severity: warning, job: corral, instance: zk3 }
            exp_annotations:
              summary: member zk3 is unreachable
              action: Check its process and log. The ensemble keeps serving while a majority is up.
      - eval_time: 10m
        alertname: CorralQuorumAtRisk
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: losing one more member would stop writes; zk3 is down
              action: Restore the missing members before any maintenance.
      - { eval_time: 10m, alertname: CorralNoLeader, exp_alerts: [] }

  - name: a rolling restart moves the leader three times
    interval: 30s
    input_series:
      - { series: 'process_start_time_seconds{job="corral", instance="zk1"}', values: '1x10 2x30' }
      - { series: 'process_start_time_seconds{job="corral", instance="zk2"}', values: '1x12 2x28' }
      - { series: 'process_start_time_seconds{job="corral", instance="zk3"}', values: '1x14 2x26' }
      - { series: 'corral_election_duration_seconds_count{instance="zk1"}', values: '5x10 1 1 2 2 4x26' }
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="CorralElectionsRepeat"})'
        eval_time: 15m
        exp_samples: []

  - name: elections repeat without a restart
    interval: 30s
    input_series:
      - { series: 'process_start_time_seconds{job="corral", instance="zk1"}', values: '1x40' }
      - { series: 'corral_election_duration_seconds_count{instance="zk1"}', values: '1x10 2 3 4 5x26' }
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="CorralElectionsRepeat"})'
        eval_time: 15m
        exp_samples: [{ value: 1 }]

  - name: elections repeat because one member keeps crashing
    interval: 30s
    input_series:
      - { series: 'process_start_time_seconds{job="corral", instance="zk1"}', values: '1x10 2 3 4 5 6x25' }
      - { series: 'corral_election_duration_seconds_count{instance="zk1"}', values: '1x10 2 3 4 5 6x25' }
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="CorralElectionsRepeat"})'
        eval_time: 15m
        exp_samples: [{ value: 1 }]

  - name: all members are down
    interval: 30s
    input_series:
      - { series: 'up{job="corral", instance="zk1"}', values: '0x30' }
    promql_expr_test:
      - {
          expr: 'count(ALERTS{alertname="CorralNoLeader", alertstate="firing"})',
          eval_time: 5m,
          exp_samples: [{ labels: '{}', value: 1 }],
        }

  - name: all is well
    interval: 30s
    input_series:
      - { series: 'up{job="corral", instance="zk1"}', values: '1x30' }
      - { series: 'up{job="corral", instance="zk2"}', values: '1x30' }
      - { series: 'up{job="corral", instance="zk3"}', values: '1x30' }
      - { series: 'corral_voters{instance="zk1"}', values: '3x30' }
      - { series: 'corral_learner_synced{instance="zk1", member="2", role="follower"}', values: '1x30' }
      - { series: 'corral_learner_synced{instance="zk1", member="3", role="follower"}', values: '1x30' }
      - { series: 'corral_learner_lag{instance="zk1", member="2"}', values: '0+10x30' }
      - { series: 'corral_certificate_expiry_timestamp_seconds{instance="zk1"}', values: '8640000x30' }
    alert_rule_test:
      - { eval_time: 10m, alertname: CorralMemberDown, exp_alerts: [] }
      - { eval_time: 10m, alertname: CorralQuorumAtRisk, exp_alerts: [] }
      - { eval_time: 10m, alertname: CorralMemberBehind, exp_alerts: [] }
      - { eval_time: 10m, alertname: CorralCertificateExpires, exp_alerts: [] }

  - name: the disk under a log is slow
    interval: 1m
    input_series:
      - { series: 'corral_log_sync_duration_seconds_bucket{instance="zk1", le="0.1"}', values: '0+1x30' }
      - { series: 'corral_log_sync_duration_seconds_bucket{instance="zk1", le="0.5"}', values: '0+100x30' }
      - { series: 'corral_log_sync_duration_seconds_bucket{instance="zk1", le="+Inf"}', values: '0+100x30' }
    promql_expr_test:
      - {
          expr: 'count(ALERTS{alertname="CorralSlowLogSync", alertstate="firing"})',
          eval_time: 20m,
          exp_samples: [{ labels: '{}', value: 1 }],
        }

  - name: a certificate expires in ten days
    interval: 1m
    input_series:
      - { series: 'corral_platform_certificate_expiry_seconds{instance="p1"}', values: '864000x130' }
    promql_expr_test:
      - {
          expr: 'count(ALERTS{alertname="CorralCertificateExpires", alertstate="firing"})',
          eval_time: 2h,
          exp_samples: [{ labels: '{}', value: 1 }],
        }

  - name: backups have stopped, and a token expires
    interval: 1m
    input_series:
      - { series: 'corral_platform_backup_age_seconds{instance="p1"}', values: '86400+60x130' }
      - { series: 'corral_platform_tokens_expiring{instance="p1"}', values: '1x130' }
    alert_rule_test:
      - { eval_time: 50m, alertname: CorralBackupOld, exp_alerts: [] }
    promql_expr_test:
      - {
          expr: 'count(ALERTS{alertname="CorralBackupOld", alertstate="firing"})',
          eval_time: 2h,
          exp_samples: [{ labels: '{}', value: 1 }],
        }
      - {
          expr: 'count(ALERTS{alertname="CorralTokenExpires", alertstate="firing"})',
          eval_time: 2h,
          exp_samples: [{ labels: '{}', value: 1 }],
        }

  - name: a comparison finds other data
    interval: 1m
    input_series:
      - { series: 'corral_tree_divergences_total{instance="zk2"}', values: '0x10 1x30' }
    alert_rule_test:
      - { eval_time: 5m, alertname: CorralTreesDiffer, exp_alerts: [] }
      - eval_time: 20m
        alertname: CorralTreesDiffer
        exp_alerts:
          - exp_labels: { severity: critical, instance: zk2 }
            exp_annotations:
              summary: member zk2 has found a difference between its tree and that of another member
              action: 'Delete nothing: either tree may be the wrong one. A member that a quorum contradicts resynchronizes by itself. If the alert persists, see "Handle a corrupt member" in docs/reference/ensembles.md.'

  - name: a member finds its tree corrupt while it starts
    interval: 1m
    input_series:
      - { series: 'corral_tree_corruption_timestamp_seconds{instance="zk1"}', values: '0x90' }
      - { series: 'corral_tree_corruption_timestamp_seconds{instance="zk2"}', values: '_x9 590x80' }
    alert_rule_test:
      - { eval_time: 5m, alertname: CorralTreeCorrupt, exp_alerts: [] }
      - eval_time: 20m
        alertname: CorralTreeCorrupt
        exp_alerts:
          - exp_labels: { severity: warning, instance: zk2 }
            exp_annotations:
              summary: member zk2 has found its tree corrupt, and resynchronizes
              action: Check its disk. Keep the directory that its log names until the member serves again, and do not touch the other members.
      - { eval_time: 80m, alertname: CorralTreeCorrupt, exp_alerts: [] }

  - name: of three failover groups, one is paused without a primary and one has lost its standby
    interval: 1m
    input_series:
      - { series: 'corral_failover_primary{group="well",candidate="a"}', values: '1x80' }
      - { series: 'corral_failover_primary{group="well",candidate="b"}', values: '0x80' }
      - { series: 'corral_failover_eligible{group="well",candidate="b"}', values: '1x80' }
      - { series: 'corral_failover_replicating{group="well",candidate="a"}', values: '0x80' }
      - { series: 'corral_failover_replicating{group="well",candidate="b"}', values: '1x80' }
      - { series: 'corral_failover_paused{group="well",candidate="a"}', values: '0x80' }
      - { series: 'corral_failover_primary{group="down",candidate="a"}', values: '0x80' }
      - { series: 'corral_failover_eligible{group="down",candidate="a"}', values: '0x80' }
      - { series: 'corral_failover_paused{group="down",candidate="a"}', values: '1x80' }
      - { series: 'corral_failover_primary{group="alone",candidate="a"}', values: '1x80' }
      - { series: 'corral_failover_primary{group="alone",candidate="b"}', values: '0x80' }
      - { series: 'corral_failover_eligible{group="alone",candidate="b"}', values: '0x80' }
      - { series: 'corral_failover_replicating{group="alone",candidate="b"}', values: '0x80' }
    alert_rule_test:
      - eval_time: 70m
        alertname: CorralFailoverNoPrimary
        exp_alerts:
          - exp_labels: { severity: critical, group: down }
            exp_annotations:
              summary: 'failover group down has no primary'
              action: '"corral failover status" says what the group waits for. See docs/operations/database-runbook.md#operate-a-group.'
      - eval_time: 70m
        alertname: CorralFailoverNoStandby
        exp_alerts:
          - exp_labels: { severity: critical, group: alone }
            exp_annotations:
              summary: 'no standby of alone could take over'
              action: 'Repair the standbys. Without one, synchronous commits wait.'
      - eval_time: 70m
        alertname: CorralFailoverStandbyBehind
        exp_alerts:
          - exp_labels: { severity: warning, group: alone, candidate: b }
            exp_annotations:
              summary: 'standby b of alone lags or does not replicate'
              action: 'Check the log of its agent, its disk and its network.'
      - eval_time: 70m
        alertname: CorralFailoverPaused
        exp_alerts:
          - exp_labels: { severity: warning, group: down }
            exp_annotations:
              summary: 'automatic failover of down is paused'
              action: 'Run "corral failover resume" when the maintenance is over.'

  - name: maintenance mode has its own alert, instead of that for readiness
    interval: 1m
    input_series:
      - { series: 'corral_failover_primary{group="manual",candidate="a"}', values: '1x70' }
      - { series: 'corral_failover_ready{group="manual",candidate="a"}', values: '0x70' }
      - { series: 'corral_failover_maintenance{group="manual",candidate="a"}', values: '1x70' }
    alert_rule_test:
      - eval_time: 70m
        alertname: CorralFailoverNotReady
        exp_alerts: []
      - eval_time: 70m
        alertname: CorralFailoverMaintenance
        exp_alerts:
          - exp_labels: { severity: warning, group: manual }
            exp_annotations:
              summary: 'nothing supervises the databases of manual, which is in maintenance mode'
              action: 'Run "corral failover maintenance end" when the work is done.'

  - name: only a lasting lack of readiness alerts, and not in a pause, without a primary, or for one agent that is cut off
    interval: 1m
    input_series:
      - { series: 'corral_failover_primary{group="stuck",candidate="a"}', values: '1x20' }
      - { series: 'corral_failover_ready{group="stuck",candidate="a"}', values: '0x20' }
      - { series: 'corral_failover_commits_blocked{group="stuck",candidate="a"}', values: '0x9 1x10' }
      - { series: 'corral_failover_commits_blocked{group="stuck",candidate="b"}', values: '0x9 1x10' }
      - { series: 'corral_failover_primary{group="brief",candidate="a"}', values: '1x20' }
      - { series: 'corral_failover_ready{group="brief",candidate="a"}', values: '1x11 0x3 1x4' }
      - { series: 'corral_failover_commits_blocked{group="brief",candidate="a"}', values: '0x14 1 0x4' }
      - { series: 'corral_failover_primary{group="split",candidate="a"}', values: '1x20' }
      - { series: 'corral_failover_ready{group="split",candidate="a"}', values: '1x20' }
      - { series: 'corral_failover_ready{group="split",candidate="b"}', values: '0x20' }
      - { series: 'corral_failover_primary{group="paused",candidate="a"}', values: '1x20' }
      - { series: 'corral_failover_ready{group="paused",candidate="a"}', values: '0x20' }
      - { series: 'corral_failover_paused{group="paused",candidate="a"}', values: '1x20' }
      - { series: 'corral_failover_primary{group="down",candidate="a"}', values: '0x20' }
      - { series: 'corral_failover_ready{group="down",candidate="a"}', values: '0x20' }
      - { series: 'corral_failover_primary{group="unknown",candidate="a"}', values: '1x20' }
    alert_rule_test:
      - eval_time: 15m
        alertname: CorralFailoverNotReady
        exp_alerts:
          - exp_labels: { severity: critical, group: stuck }
            exp_annotations:
              summary: 'stuck would not survive the loss of its primary'
              action: '"corral failover status" lists the reasons.'
      - { eval_time: 9m, alertname: CorralFailoverCommitsBlocked, exp_alerts: [] }
      - eval_time: 15m
        alertname: CorralFailoverCommitsBlocked
        exp_alerts:
          - exp_labels: { severity: critical, group: stuck }
            exp_annotations:
              summary: 'the primary of stuck cannot commit'
              action: 'Its disk hangs, or too few standbys acknowledge its writes. "corral failover status" says why.'

  - name: writes that succeed without a standby warn, and page nobody
    interval: 1m
    input_series:
      - { series: 'corral_failover_primary{group="cache",candidate="a"}', values: '1x20' }
      - { series: 'corral_failover_eligible{group="cache",candidate="a"}', values: '0x20' }
      - { series: 'corral_failover_ready{group="cache",candidate="a"}', values: '0x20' }
      - { series: 'corral_failover_unprotected{group="cache",candidate="a"}', values: '1x20' }
    promql_expr_test:
      - expr: 'count by (alertname, severity)(ALERTS{group="cache", alertstate="firing"})'
        eval_time: 15m
        exp_samples: [{ labels: '{alertname="CorralFailoverUnprotected", severity="warning"}', value: 1 }]

  - name: a group that is still ready warns of a lost agent
    interval: 1m
    input_series:
      - { series: 'corral_failover_primary{group="cache",candidate="a"}', values: '1x40' }
      - { series: 'corral_failover_primary{group="cache",candidate="b"}', values: '0x40' }
      - { series: 'corral_failover_primary{group="cache",candidate="c"}', values: '0x20 stale' }
    promql_expr_test:
      - expr: 'count by (alertname, severity)(ALERTS{group="cache", alertstate="firing"})'
        eval_time: 30m
        exp_samples: []
      - expr: 'count by (alertname, severity)(ALERTS{group="cache", alertstate="firing"})'
        eval_time: 40m
        exp_samples: [{ labels: '{alertname="CorralFailoverAgentMissing", severity="warning"}', value: 1 }]

  - name: one platform is down, then both
    interval: 1m
    input_series:
      - { series: 'up{job="corral-platform", instance="p1"}', values: '1x5 0x60' }
      - { series: 'up{job="corral-platform", instance="p2"}', values: '1x15 0x50' }
    promql_expr_test:
      - expr: 'count by (instance)(ALERTS{alertname="CorralPlatformDown", alertstate="firing"})'
        eval_time: 10m
        exp_samples: [{ labels: '{instance="p1"}', value: 1 }]
      - expr: 'count(ALERTS{alertname="CorralNoPlatform", alertstate="firing"})'
        eval_time: 10m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="CorralNoPlatform", alertstate="firing"})'
        eval_time: 60m
        exp_samples: [{ labels: '{}', value: 1 }]

  - name: service discovery loses all platforms
    interval: 1m
    input_series:
      - { series: 'up{job="corral-platform", instance="p1"}', values: '1x10 stale' }
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="CorralNoPlatform", alertstate="firing"})'
        eval_time: 9m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="CorralNoPlatform", alertstate="firing"})'
        eval_time: 3h
        exp_samples: [{ labels: '{}', value: 1 }]

  - name: an installation has no platforms
    interval: 1m
    input_series:
      - { series: 'up{job="corral", instance="zk1"}', values: '1x30' }
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="CorralNoPlatform", alertstate="firing"})'
        eval_time: 30m
        exp_samples: []

  - name: all agents of one group are gone, and one of another
    interval: 1m
    input_series:
      - { series: 'corral_failover_primary{group="a", candidate="1"}', values: '1x5 stale' }
      - { series: 'corral_failover_primary{group="a", candidate="2"}', values: '0x5 stale' }
      - { series: 'corral_failover_primary{group="b", candidate="1"}', values: '1x60' }
      - { series: 'corral_failover_primary{group="b", candidate="2"}', values: '0x5 stale' }
    promql_expr_test:
      - expr: 'count by (group)(ALERTS{alertname="CorralFailoverNoAgent", alertstate="firing"})'
        eval_time: 5m
        exp_samples: []
      - expr: 'count by (group)(ALERTS{alertname="CorralFailoverNoAgent", alertstate="firing"})'
        eval_time: 50m
        exp_samples: [{ labels: '{group="a"}', value: 1 }]

  - name: disks are steady, low, shrinking and full
    interval: 1m
    input_series:
      - { series: 'corral_disk_size_bytes{instance="steady", directory="data"}', values: '100000000000x90' }
      - { series: 'corral_disk_free_bytes{instance="steady", directory="data"}', values: '20000000000x90' }
      - { series: 'corral_disk_size_bytes{instance="low", directory="data"}', values: '100000000000x90' }
      - { series: 'corral_disk_free_bytes{instance="low", directory="data"}', values: '5000000000x90' }
      - { series: 'corral_disk_size_bytes{instance="shrinking", directory="data"}', values: '100000000000x90' }
      - { series: 'corral_disk_free_bytes{instance="shrinking", directory="data"}', values: '45000000000-200000000x90' }
      - { series: 'corral_disk_size_bytes{instance="full", directory="data"}', values: '100000000000x90' }
      - { series: 'corral_disk_free_bytes{instance="full", directory="data"}', values: '50000000000x55 1000000x35' }
    promql_expr_test:
      - expr: 'count by (instance)(ALERTS{alertname="CorralDiskFilling", alertstate="firing"})'
        eval_time: 60m
        exp_samples: [{ labels: '{instance="low"}', value: 1 }, { labels: '{instance="shrinking"}', value: 1 }]
      - expr: 'count by (instance)(ALERTS{alertname="CorralDiskFull", alertstate="firing"})'
        eval_time: 60m
        exp_samples: [{ labels: '{instance="full"}', value: 1 }]

  - name: half of the instances expire
    interval: 1m
    input_series:
      - { series: 'corral_platform_instances{instance="p1"}', values: '100x10 50x20' }
      - { series: 'corral_platform_instances_removed_total{instance="p1"}', values: '0x10 50x20' }
      - { series: 'corral_platform_instances_deregistered_total{instance="p1"}', values: '0x30' }
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="CorralInstancesExpire", alertstate="firing"})'
        eval_time: 9m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="CorralInstancesExpire", alertstate="firing"})'
        eval_time: 12m
        exp_samples: [{ labels: '{}', value: 1 }]
      - expr: 'count(ALERTS{alertname="CorralInstancesExpire", alertstate="firing"})'
        eval_time: 20m
        exp_samples: []

  - name: a deployment replaces all instances, and a few crash
    interval: 1m
    input_series:
      - { series: 'corral_platform_instances{instance="p1"}', values: '100x30' }
      - { series: 'corral_platform_instances_removed_total{instance="p1"}', values: '0x10 106x20' }
      - { series: 'corral_platform_instances_deregistered_total{instance="p1"}', values: '0x10 100x20' }
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="CorralInstancesExpire", alertstate="firing"})'
        eval_time: 12m
        exp_samples: []

  - name: one of two instances expires
    interval: 1m
    input_series:
      - { series: 'corral_platform_instances{instance="p1"}', values: '2x10 1x20' }
      - { series: 'corral_platform_instances_removed_total{instance="p1"}', values: '0x10 1x20' }
      - { series: 'corral_platform_instances_deregistered_total{instance="p1"}', values: '0x30' }
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="CorralInstancesExpire", alertstate="firing"})'
        eval_time: 12m
        exp_samples: []

  - name: a service that has callers loses its instances, briefly and then for long
    interval: 30s
    input_series:
      - { series: 'corral_platform_services_unserved{instance="p1"}', values: '0x3 1 0x5 1x10 0x10' }
      - { series: 'corral_platform_services_unserved{instance="p2"}', values: '0x32' }
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="CorralServiceUnserved", alertstate="firing"})'
        eval_time: 3m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="CorralServiceUnserved", alertstate="firing"})'
        eval_time: 8m
        exp_samples: [{ labels: '{}', value: 1 }]
      - expr: 'count(ALERTS{alertname="CorralServiceUnserved", alertstate="firing"})'
        eval_time: 13m
        exp_samples: []

  - name: an instance fails its check, briefly and then for long
    interval: 1m
    input_series:
      - { series: 'corral_platform_service_troubled{instance="p1", service="web"}', values: '1x5 stale _x5 1x15' }
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="CorralServiceTroubled", alertstate="firing"})'
        eval_time: 15m
        exp_samples: []
      - expr: 'count by (service) (ALERTS{alertname="CorralServiceTroubled", alertstate="firing"})'
        eval_time: 25m
        exp_samples: [{ labels: '{service="web"}', value: 1 }]

  - name: shards lack an owner during a scale-in, and then for long
    interval: 30s
    input_series:
      - { series: 'corral_platform_shards_unserved{instance="p1"}', values: '0x3 4x2 0x3 4x10 0x10' }
      - { series: 'corral_platform_shards_unserved{instance="p2"}', values: '0x32' }
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="CorralShardsUnserved", alertstate="firing"})'
        eval_time: 3m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="CorralShardsUnserved", alertstate="firing"})'
        eval_time: 9m
        exp_samples: [{ labels: '{}', value: 1 }]
      - expr: 'count(ALERTS{alertname="CorralShardsUnserved", alertstate="firing"})'
        eval_time: 13m
        exp_samples: []

  - name: a failover group lacks an active during a takeover, and then for long
    interval: 30s
    input_series:
      - { series: 'corral_platform_failover_groups_without_active{instance="p1"}', values: '0x3 1 0x4 1x10 0x10' }
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="CorralFailoverNoActive", alertstate="firing"})'
        eval_time: 3m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="CorralFailoverNoActive", alertstate="firing"})'
        eval_time: 9m
        exp_samples: [{ labels: '{}', value: 1 }]

  - name: a standby is not ready during its start, and then for long
    interval: 1m
    input_series:
      - { series: 'corral_platform_failover_groups_not_ready{instance="p1"}', values: '0 1x2 0x4 1x10' }
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="CorralFailoverSickStandby", alertstate="firing"})'
        eval_time: 3m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="CorralFailoverSickStandby", alertstate="firing"})'
        eval_time: 16m
        exp_samples: [{ labels: '{}', value: 1 }]

  - name: a job fails, and later finishes
    interval: 1m
    input_series:
      - { series: 'corral_platform_jobs_failed{instance="p1"}', values: '0x5 4x2 0x10' }
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="CorralJobFailed", alertstate="firing"})'
        eval_time: 4m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="CorralJobFailed", alertstate="firing"})'
        eval_time: 6m
        exp_samples: [{ labels: '{}', value: 1 }]
      - expr: 'count(ALERTS{alertname="CorralJobFailed", alertstate="firing"})'
        eval_time: 12m
        exp_samples: []

  - name: a job is overdue during a restart, and later for long
    interval: 1m
    input_series:
      - { series: 'corral_platform_jobs_overdue{instance="p1"}', values: '0x2 1x2 0x4 1x10' }
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="CorralJobOverdue", alertstate="firing"})'
        eval_time: 5m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="CorralJobOverdue", alertstate="firing"})'
        eval_time: 18m
        exp_samples: [{ labels: '{}', value: 1 }]

  - name: self-preservation keeps instances
    interval: 1m
    input_series:
      - { series: 'corral_platform_instances_preserved{instance="p1"}', values: '0x5 4x2 0x10' }
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="CorralSelfPreservation", alertstate="firing"})'
        eval_time: 4m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="CorralSelfPreservation", alertstate="firing"})'
        eval_time: 6m
        exp_samples: [{ labels: '{}', value: 1 }]
      - expr: 'count(ALERTS{alertname="CorralSelfPreservation", alertstate="firing"})'
        eval_time: 12m
        exp_samples: []

  - name: one host's clock is wrong, and that of Prometheus too
    interval: 1m
    input_series:
      - { series: 'corral_time_seconds{instance="a"}', values: '100+60x10' }
      - { series: 'corral_time_seconds{instance="b"}', values: '101+60x10' }
      - { series: 'corral_time_seconds{instance="c"}', values: '700+60x10' }
    promql_expr_test:
      - expr: 'count by (instance) (ALERTS{alertname="CorralClockWrong", alertstate="firing"})'
        eval_time: 8m
        exp_samples: [{ labels: '{instance="c"}', value: 1 }]

  - name: a host whose elections repeated is removed
    interval: 30s
    input_series:
      - { series: 'corral_election_duration_seconds_count{instance="zk1"}', values: '1x10 2 3 4 5 6 7 stale' }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertname="CorralElectionsRepeat"})', eval_time: 15m, exp_samples: [] }

  - name: an alert names its service or its hosts
    interval: 30s
    input_series:
      - { series: 'corral_platform_services_unserved{instance="a"}', values: '1x10' }
      - { series: 'corral_platform_service_unserved{instance="a", service="pricing"}', values: '1x10' }
      - { series: 'up{job="corral", instance="a"}', values: '1x10' }
      - { series: 'up{job="corral", instance="b"}', values: '0x10' }
      - { series: 'up{job="corral", instance="c"}', values: '0x10' }
    promql_expr_test:
      - expr: 'count by (service) (ALERTS{alertname="CorralServiceUnserved", alertstate="firing"})'
        eval_time: 3m
        exp_samples: [{ labels: '{service="pricing"}', value: 1 }]
    alert_rule_test:
      - eval_time: 3m
        alertname: CorralNoLeader
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: the ensemble has no leader; b is down; c is down
              action: Writes are unavailable. See docs/operations/monitoring.md#no-leader.
