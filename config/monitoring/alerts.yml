# Alerts for Prometheus. They expect the members as `job: corral` and the platforms as `job: corral-platform`.
# docs/reference/alerts.md is generated from them, and alerts.test.yml tests them.
groups:
  - name: corral
    rules:
      - alert: CorralMemberDown
        expr: 'up{job="corral"} == 0'
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'member {{ $labels.instance }} is unreachable'
          action: 'Check its process and log. The ensemble keeps serving while a majority is up.'
      - alert: CorralNoLeader
        expr: '(sum(corral_mode{mode=~"leader|standalone"}) or vector(0)) == 0'
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'the ensemble has no leader{{ range query "up{job=\"corral\"} == 0" | sortByLabel "instance" }}; {{ .Labels.instance }} is down{{ end }}'
          action: 'Writes are unavailable. See docs/operations/monitoring.md#no-leader.'
      - alert: CorralQuorumAtRisk
        expr: '(count(corral_learner_synced{role="follower"} == 1) or vector(0)) + 1 <= floor(max(corral_voters) / 2) + 1 and max(corral_voters) > 1'
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'losing one more member would stop writes{{ range query "up{job=\"corral\"} == 0" | sortByLabel "instance" }}; {{ .Labels.instance }} is down{{ end }}'
          action: 'Restore the missing members before any maintenance.'
      - alert: CorralMemberBehind
        expr: 'corral_learner_lag > 10000'
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'member {{ $labels.member }} is {{ $value }} transactions behind'
          action: 'Compare its corral_log_sync_duration_seconds with those of the others; a slow disk or network is the usual cause.'
      - alert: CorralElectionsRepeat
        # A rolling restart may cost one election for each member. A member that restarts again and again is excused only once.
        # The last term leaves out a host that is gone.
        expr: 'increase(corral_election_duration_seconds_count[30m]) > 3 + scalar(count(changes(process_start_time_seconds{job="corral"}[30m]) > 0) or vector(0)) and corral_election_duration_seconds_count'
        labels: { severity: warning }
        annotations:
          summary: 'member {{ $labels.instance }} looked for a leader {{ $value | humanize }} times in 30 minutes'
          action: 'Look for process pauses, disk stalls and packet loss.'
      - alert: CorralClockWrong
        # Each host is compared with the median of all, so that a wrong clock of Prometheus blames none of them.
        expr: 'abs(corral_time_seconds - timestamp(corral_time_seconds) - scalar(quantile(0.5, corral_time_seconds - timestamp(corral_time_seconds)))) > 5'
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'the clock of {{ $labels.instance }} differs from those of the other hosts by {{ $value | humanizeDuration }}'
          action: 'Synchronize it, such as with chrony. Its logs, certificates and expiry times are off until then.'
      - alert: CorralSlowLogSync
        expr: 'histogram_quantile(0.99, sum by (instance, le) (rate(corral_log_sync_duration_seconds_bucket[5m]))) > 0.1'
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'the log of {{ $labels.instance }} takes {{ $value | humanizeDuration }} to reach the disk'
          action: 'Every write waits for it. Give the log a disk of its own (data.logDirectory, or dataLogDir in a zoo.cfg).'
      - alert: CorralSlowWrites
        expr: 'histogram_quantile(0.99, sum by (instance, le) (rate(corral_request_duration_seconds_bucket{kind="write"}[5m]))) > 1'
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'writes at {{ $labels.instance }} take {{ $value | humanizeDuration }}'
          action: 'See docs/operations/monitoring.md#slow-writes.'
      - alert: CorralRequestsPileUp
        expr: 'corral_outstanding_requests > 3000'
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} requests wait at {{ $labels.instance }}'
          action: 'Clients send more than the ensemble can take: find them with "echo cons | nc HOST 2181" (allow it in 4lw.commands.whitelist), and limit them (clients.requestsPerSecondMax).'
      - alert: CorralConnectionsRejected
        expr: 'increase(corral_connections_rejected_total[10m]) > 0'
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} rejects connections over a limit'
          action: 'Raise clients.connectionsPerAddressMax (maxClientCnxns in a zoo.cfg), or let programs share one client.'
      - alert: CorralAuthFailures
        expr: 'increase(corral_auth_failures_total[10m]) > 20'
        labels: { severity: warning }
        annotations:
          summary: '{{ $value | humanize }} failed logins at {{ $labels.instance }}'
          action: 'The audit log names the addresses. A client may have outdated credentials, or may be guessing them.'
      - alert: CorralDiskFilling
        expr: 'corral_disk_free_bytes / corral_disk_size_bytes < 0.1 or (corral_disk_free_bytes / corral_disk_size_bytes < 0.4 and predict_linear(corral_disk_free_bytes[1h], 4 * 3600) < 0)'
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'the {{ $labels.directory }} disk of {{ $labels.instance }} is filling: {{ $value | humanizePercentage }} is free'
          action: 'Free space or enlarge the disk. A member whose disk is full leaves the ensemble.'
      - alert: CorralDiskFull
        expr: 'corral_disk_free_bytes < 100 * 1024 * 1024'
        labels: { severity: critical }
        annotations:
          summary: 'the {{ $labels.directory }} disk of {{ $labels.instance }} is almost full'
          action: 'Free space or enlarge the disk. A member that has stopped writing then continues by itself.'
      - alert: CorralSnapshotFailed
        expr: 'increase(corral_snapshots_failed_total[30m]) > 0'
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} cannot store the snapshot that the leader sends'
          action: 'Its disk is full or damaged: see its log.'
      - alert: CorralTreesDiffer
        expr: 'increase(corral_tree_divergences_total[1h]) > 0'
        labels: { severity: critical }
        annotations:
          summary: 'member {{ $labels.instance }} has found a difference between its tree and that of another member'
          action: 'Delete nothing: either tree may be the wrong one. A member that a quorum contradicts resynchronizes by itself. If the alert persists, see "Handle a corrupt member" in docs/reference/ensembles.md.'
      - alert: CorralTreeCorrupt
        expr: 'time() - (corral_tree_corruption_timestamp_seconds > 0) < 3600'
        labels: { severity: warning }
        annotations:
          summary: 'member {{ $labels.instance }} has found its tree corrupt, and resynchronizes'
          action: 'Check its disk. Keep the directory that its log names until the member serves again, and do not touch the other members.'
      - alert: CorralFilesRunOut
        expr: 'process_open_fds{job="corral"} / process_max_fds{job="corral"} > 0.8'
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors'
          action: 'Each client is one. Raise the limit (ulimit -n, LimitNOFILE) and restart the members one by one.'
      - alert: CorralCertificateExpires
        expr: 'corral_certificate_expiry_timestamp_seconds - time() < 14 * 86400 or corral_platform_certificate_expiry_seconds - time() < 14 * 86400'
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: 'a certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}'
          action: 'Renew it; changed files are loaded without a restart. "corral certificate" issues one.'
      - alert: CorralTokenExpires
        expr: 'max(corral_platform_tokens_expiring) > 0'
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: 'tokens that expire soon: {{ $value }}'
          action: '"corral token list" names them. Rotate those that are still needed, and revoke the others.'
      - alert: CorralBackupOld
        expr: 'min(corral_platform_backup_age_seconds > 0) > 25 * 3600'
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'no backup has passed its check for {{ $value | humanizeDuration }}'
          action: 'Look for "failed to take a backup" in the logs of the hosts, or at the last job of the chart.'
      - alert: CorralPlatformDown
        expr: 'up{job="corral-platform"} == 0'
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'the platform {{ $labels.instance }} is unreachable'
          action: 'Check its process and log. The other platforms take over its work.'
      # Targets from service discovery vanish instead of being down. An installation without platforms has never had any.
      - alert: CorralNoPlatform
        expr: 'count(max_over_time(up{job="corral-platform"}[1d])) unless count(up{job="corral-platform"} == 1)'
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'no platform is reachable'
          action: 'Start one. Until then HTTP, gRPC and DNS are unavailable, no lease expires, and no health check runs.'
      - alert: CorralInstancesExpire
        expr: 'max((increase(corral_platform_instances_removed_total[5m]) - increase(corral_platform_instances_deregistered_total[5m]) >= 5) / max_over_time(corral_platform_instances[10m])) > 0.2'
        labels: { severity: critical }
        annotations:
          summary: 'more than a fifth of all instances expired within 5 minutes'
          action: 'They crashed, or cannot reach Corral. Look for a failed zone, network or load balancer.'
      - alert: CorralServiceUnserved
        # The count stands in if the token of Prometheus may not see the services.
        expr: 'max by (service) (corral_platform_service_unserved) or (max(corral_platform_services_unserved) > 0 unless on () corral_platform_service_unserved)'
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ or $labels.service "a service" }} has callers and no serving instance'
          action: 'Its calls fail, and "corral service status NAME" shows why. The log of the platforms names it too.'
      - alert: CorralServiceTroubled
        expr: 'max by (service) (corral_platform_service_troubled) or (max(corral_platform_services_troubled) > 0 unless on () corral_platform_service_troubled)'
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ or $labels.service "a service" }} has failing or lost instances, or none that serves'
          action: 'The overview of the console and "corral doctor" give the reason.'
      - alert: CorralShardsUnserved
        expr: 'max(corral_platform_shards_unserved) > 0'
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} shards have no owner, or a handler that fails'
          action: 'The log of the platforms names the groups, and "corral shard status GROUP" shows why. "corral shard reassign GROUP" moves the shards of lost workers. Delete a group that is no longer used.'
      - alert: CorralFailoverNoActive
        expr: 'max(corral_platform_failover_groups_without_active) > 0'
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} failover groups of services have no active'
          action: 'The log of the platforms names the groups, and "corral failover status GROUP" shows why. For a group that is no longer used, run "corral failover pause GROUP".'
      - alert: CorralFailoverSickStandby
        expr: 'max(corral_platform_failover_groups_not_ready) > 0'
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} failover groups of services have no standby that could take over'
          action: 'The log of the platforms names the groups, and "corral failover status GROUP" shows why.'
      - alert: CorralJobFailed
        expr: 'max(corral_platform_jobs_failed) > 0'
        labels: { severity: warning }
        annotations:
          summary: 'The last run of {{ $value }} scheduled jobs failed or was abandoned'
          action: '"corral jobs" names each job with its error. The alert ends when the job next finishes, or after a day.'
      - alert: CorralJobOverdue
        expr: 'max(corral_platform_jobs_overdue) > 0'
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} scheduled jobs have passed their due time without a run'
          action: '"corral jobs" says whether a run hangs, or no replica is running. The alert ends when the job runs, or after a day without a replica.'
      - alert: CorralSelfPreservation
        expr: 'max(corral_platform_instances_preserved) > 0'
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} instances have vanished together, and are still listed'
          action: 'They may be dead, and still get calls. "corral service status NAME" marks them.'
      - alert: CorralPlatformWithoutEnsemble
        expr: 'corral_platform_ensemble_connected == 0'
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'the platform {{ $labels.instance }} does not reach the ensemble'
          action: 'It serves the last known state and rejects writes. Check the ensemble, then the network.'
      - alert: CorralPlatformErrors
        expr: 'sum by (instance) (rate(corral_platform_http_request_duration_seconds_count{status=~"5.."}[5m])) / sum by (instance) (rate(corral_platform_http_request_duration_seconds_count[5m])) > 0.05'
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value | humanizePercentage }} of the requests to {{ $labels.instance }} fail'
          action: 'Its log has a line for each of them with the reason.'
      - alert: CorralPlatformOverloaded
        expr: 'rate(corral_platform_requests_shed_total[2m]) > 0'
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'the platform {{ $labels.instance }} is overloaded and rejects requests'
          action: 'Add platforms. If only writes are rejected, check the latency of the ensemble.'
      - alert: CorralConfigurationDamaged
        expr: 'corral_platform_configurations_damaged > 0'
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'znodes of {{ $value }} configurations were deleted or overwritten by others'
          action: 'Subscribers keep the last state and platforms rebuild what they can. Find who writes there: the audit log names them.'
      - alert: CorralReleaseSuspected
        expr: 'max(corral_platform_releases_suspected) > 0'
        labels: { severity: warning }
        annotations:
          summary: 'replicas have crashed, or jobs or routes have got worse, after {{ $value }} releases of configuration'
          action: 'The timeline names the release and the figures under release.suspected, and says whether going back has helped. If it is the cause nevertheless, run "corral config rollback SCOPE".'
      - alert: CorralScheduledChangeFailed
        expr: 'max(corral_platform_scheduled_changes_failed) > 0'
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} scheduled changes or reverts of configuration could not be released'
          action: '"corral doctor" names each with its reason. Make the change by hand if it is still wanted, and dismiss the failure with "corral config cancel SCOPE ID".'
  - name: corral-failover
    rules:
      # The other alerts of a group need the metrics of at least one agent.
      - alert: CorralFailoverNoAgent
        expr: 'count by (group) (max_over_time(corral_failover_primary[1d])) unless count by (group) (corral_failover_primary)'
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'no agent of failover group {{ $labels.group }} is reachable'
          action: 'Start the agents: nothing supervises the databases. After you remove a group, silence this alert for a day.'
      # A Redis group that has lost one of three hosts is still ready, so no other alert tells of that loss.
      - alert: CorralFailoverAgentMissing
        expr: 'count by (group) (corral_failover_primary) < max_over_time((count by (group) (corral_failover_primary))[1d:1m])'
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'failover group {{ $labels.group }} has fewer agents than it had'
          action: '"corral failover status" lists those that are left. After you remove a server, silence this alert for a day.'
      - alert: CorralFailoverNoPrimary
        expr: 'max by (group) (corral_failover_primary) == 0'
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'failover group {{ $labels.group }} has no primary'
          action: '"corral failover status" says what the group waits for. See docs/operations/database-runbook.md#operate-a-group.'
      - alert: CorralFailoverNoStandby
        expr: 'max by (group) (corral_failover_eligible) == 0 and max by (group) (corral_failover_primary) == 1 unless max by (group) (corral_failover_unprotected) == 1'
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'no standby of {{ $labels.group }} could take over'
          action: 'Repair the standbys. Without one, synchronous commits wait.'
      - alert: CorralFailoverCommitsBlocked
        expr: 'max by (group) (corral_failover_commits_blocked) == 1'
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'the primary of {{ $labels.group }} cannot commit'
          action: 'Its disk hangs, or too few standbys acknowledge its writes. "corral failover status" says why.'
      - alert: CorralFailoverUnprotected
        expr: 'max by (group) (corral_failover_unprotected) == 1'
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'the writes of {{ $labels.group }} succeed, but reach too few standbys'
          action: 'Repair the standbys. If the primary is lost meanwhile, so are these writes.'
      # A pause, maintenance mode, unprotected writes and a missing primary have their own alerts.
      - alert: CorralFailoverNotReady
        expr: 'max by (group) (corral_failover_ready) == 0 and max by (group) (corral_failover_primary) == 1 unless max by (group) (corral_failover_paused) == 1 unless max by (group) (corral_failover_maintenance) == 1 unless max by (group) (corral_failover_unprotected) == 1'
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.group }} would not survive the loss of its primary'
          action: '"corral failover status" lists the reasons.'
      - alert: CorralFailoverStandbyBehind
        expr: 'corral_failover_lag_bytes > 100e6 or (corral_failover_replicating == 0 and corral_failover_primary == 0)'
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'standby {{ $labels.candidate }} of {{ $labels.group }} lags or does not replicate'
          action: 'Check the log of its agent, its disk and its network.'
      - alert: CorralFailoverPaused
        expr: 'max by (group) (corral_failover_paused) == 1'
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: 'automatic failover of {{ $labels.group }} is paused'
          action: 'Run "corral failover resume" when the maintenance is over.'
      - alert: CorralFailoverMaintenance
        expr: 'max by (group) (corral_failover_maintenance) == 1'
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: 'nothing supervises the databases of {{ $labels.group }}, which is in maintenance mode'
          action: 'Run "corral failover maintenance end" when the work is done.'
      - alert: CorralFailoverDivergedCopies
        expr: 'corral_failover_diverged_copies > 0'
        for: 1d
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.candidate }} of {{ $labels.group }} keeps copies of diverged data'
          action: 'The log of its agent names them. Save what you need, then delete them.'
