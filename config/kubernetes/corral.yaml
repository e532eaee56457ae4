---
# Source: corral/templates/members.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: corral
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: corral } }
---
# Source: corral/templates/platforms.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: corral-platform
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: corral-platform } }
---
# Source: corral/templates/configuration.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: corral
data:
  zoo.cfg: |
    dataDir=/data
    tickTime=2000
    initLimit=10
    syncLimit=5
    # Clients and members connect by TLS, with a certificate of the same authority.
    secureClientPort=2281
    ssl.keyStore.location=/etc/corral/tls-combined.pem
    ssl.trustStore.location=/etc/corral/ca.crt
    ssl.trustStore.type=PEM
    sslQuorum=true
    ssl.quorum.keyStore.location=/etc/corral/tls-combined.pem
    ssl.quorum.trustStore.location=/etc/corral/ca.crt
    ssl.quorum.trustStore.type=PEM
    # A pod has its name only after its start, and another address after each. The secret says who is a member.
    quorumListenOnAllIPs=true
    electionPortBindRetry=0
    corral.peerAddresses=*
    corral.ensembleSecretFile=/etc/corral-members/ensemble-secret
    # A new tree is closed to all but the platforms and the operator.
    corral.initialRolesAuthFile=/etc/corral-tokens/platform.auth
    # Metrics and admin pages are for programs with a certificate of the same authority.
    admin.serverAddress=0.0.0.0
    admin.serverPort=8180
    admin.forceHttps=true
    admin.needClientAuth=true
    # Members are added and removed by `corral members` in a pod of a member.
    reconfigEnabled=true
    # For the first start of a member. Later ones take the members from the tree.
    server.1=corral-1.corral:2888:3888
    server.2=corral-2.corral:2888:3888
    server.3=corral-3.corral:2888:3888
  platform.yaml: |
    platform:
      auth:
        credentialFile: /etc/corral-tokens/platform.auth
        tokenFile: /etc/corral-tokens/tokens.yaml
      connect: corral-1.corral:2281,corral-2.corral:2281,corral-3.corral:2281
      connectTls:
        caFile: /etc/corral/ca.crt
        certFile: /etc/corral/tls-combined.pem
      grpc:
        address: 0.0.0.0
      http:
        address: 0.0.0.0
        hostNames:
        - corral-platform
        - corral-platform.default
        - corral-platform.default.svc
        - corral-platform.default.svc.cluster.local
      tls:
        certFile: /etc/corral/tls-combined.pem

---
# Source: corral/templates/backup.yaml
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: corral-backup
  annotations: { helm.sh/resource-policy: keep }
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: 20Gi } }
---
# Source: corral/templates/members.yaml
# The names of the members, which they need before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: corral
  labels: { metrics-of: corral }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: corral }
  ports:
    - { name: clients, port: 2281 }
    - { name: quorum, port: 2888 }
    - { name: election, port: 3888 }
    - { name: admin, port: 8180 }
---
# Source: corral/templates/platforms.yaml
apiVersion: v1
kind: Service
metadata:
  name: corral-platform
spec:
  selector: { app: corral-platform }
  ports:
    - { name: http, port: 8181 }
    - { name: grpc, port: 8182 }
---
# Source: corral/templates/platforms.yaml
# The address of each pod, for Prometheus.
apiVersion: v1
kind: Service
metadata:
  name: corral-platform-pods
  labels: { metrics-of: corral-platform }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: corral-platform }
  ports:
    - { name: http, port: 8181 }
---
# Source: corral/templates/platforms.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: corral-platform
spec:
  replicas: 2
  selector: { matchLabels: { app: corral-platform } }
  template:
    metadata:
      labels: { app: corral-platform }
      annotations: {"checksum/configuration":"c3413052bd5674ac62205154c9dd560f1f785d3dc52308d024c3773718181754"}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        fsGroup: 1000
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 30
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app: corral-platform
              topologyKey: kubernetes.io/hostname
            weight: 100
      containers:
        - name: platform
          image: corral:0.7.0
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          args: [corral, platform, /conf/platform.yaml]
          env:
            # What `corral evacuate` calls this host.
            - { name: CORRAL_HOST_NAME, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }
          ports:
            - { name: http, containerPort: 8181 }
            - { name: grpc, containerPort: 8182 }
          # A platform gets traffic once it has reached the ensemble, and keeps it in an outage, when it serves the last known state.
          startupProbe:
            httpGet: { path: /health/ready, port: http, scheme: HTTPS }
            periodSeconds: 2
            failureThreshold: 900
          readinessProbe:
            httpGet: { path: /health/live, port: http, scheme: HTTPS }
          livenessProbe:
            # The kernel accepts connections for a process that hangs, so the probe needs an answer.
            httpGet: { path: /health/live, port: http, scheme: HTTPS }
            timeoutSeconds: 10
            initialDelaySeconds: 30
          # Kubernetes stops a pod while its Service still routes to it.
          lifecycle:
            preStop:
              exec: { command: [sleep, "5"] }
          resources: {"limits":{"memory":"1Gi"},"requests":{"cpu":"250m","memory":"256Mi"}}
          volumeMounts:
            - { name: configuration, mountPath: /conf }
            - { name: certificates, mountPath: /etc/corral }
            - { name: tokens, mountPath: /etc/corral-tokens }
      volumes:
        - { name: configuration, configMap: { name: corral } }
        - { name: certificates, secret: { secretName: corral-platform-tls } }
        - { name: tokens, secret: { secretName: corral-tokens } }

---
# Source: corral/templates/members.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: corral
spec:
  serviceName: corral
  replicas: 3
  ordinals: { start: 1 }
  # They form a quorum only together. Updates still go one by one.
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: corral } }
  template:
    metadata:
      labels: { app: corral }
      annotations: {"checksum/configuration":"cf52c2c1ef30cbb8f9d39c4384c4c41a37097a8df78dcdbc5f6056252ad89e56"}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        fsGroup: 1000
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 30
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - labelSelector:
              matchLabels:
                app: corral
            topologyKey: kubernetes.io/hostname
      containers:
        - name: member
          image: corral:0.7.0
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          env:
            # What `corral evacuate` calls this host.
            - { name: CORRAL_HOST_NAME, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }
            - name: ZOO_MY_ID
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" } }
            # The operator may do everything.
            - name: SUPER_DIGEST
              valueFrom: { secretKeyRef: { name: corral-members, key: super-digest } }
            - { name: JVMFLAGS, value: '-Dzookeeper.DigestAuthenticationProvider.superDigest=$(SUPER_DIGEST)' }
            # For `kubectl exec POD -- corral …`.
            - name: CORRAL_AUTH
              valueFrom: { secretKeyRef: { name: corral-members, key: operator.auth } }
            - { name: CORRAL_SERVER, value: 'localhost:2281' }
            - { name: CORRAL_CA_FILE, value: /etc/corral/ca.crt }
            - { name: CORRAL_CERT_FILE, value: /etc/corral/tls-combined.pem }
          ports:
            - { name: clients, containerPort: 2281 }
            - { name: quorum, containerPort: 2888 }
            - { name: election, containerPort: 3888 }
            - { name: admin, containerPort: 8180 }
          # Ready is who serves in an ensemble. A member without a quorum is alive, and a restart would not help it.
          readinessProbe:
            exec: { command: [corral, health, 'https://127.0.0.1:8180'] }
            periodSeconds: 10
            timeoutSeconds: 5
          livenessProbe:
            exec: { command: [corral, health, 'https://127.0.0.1:8180/health/live'] }
            initialDelaySeconds: 60
            periodSeconds: 30
            timeoutSeconds: 10
          resources: {"limits":{"memory":"1Gi"},"requests":{"cpu":"250m","memory":"256Mi"}}
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: configuration, mountPath: /conf }
            - { name: certificates, mountPath: /etc/corral }
            - { name: secrets, mountPath: /etc/corral-members }
            - { name: tokens, mountPath: /etc/corral-tokens }
      volumes:
        - { name: configuration, configMap: { name: corral } }
        - { name: certificates, secret: { secretName: corral-tls } }
        - { name: secrets, secret: { secretName: corral-members } }
        - { name: tokens, secret: { secretName: corral-tokens, items: [{ key: platform.auth, path: platform.auth }] } }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 10Gi } }

---
# Source: corral/templates/backup.yaml
apiVersion: batch/v1
kind: CronJob
metadata:
  name: corral-backup
spec:
  schedule: "17 * * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      # A job that hangs would keep all later ones from starting.
      activeDeadlineSeconds: 3000
      template:
        metadata:
          labels: { app: corral-backup }
        spec:
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            fsGroup: 1000
            runAsGroup: 1000
            runAsNonRoot: true
            runAsUser: 1000
            seccompProfile:
              type: RuntimeDefault
          terminationGracePeriodSeconds: 30
          restartPolicy: Never
          containers:
            - name: backup
              image: corral:0.7.0
              securityContext:
                readOnlyRootFilesystem: true
                allowPrivilegeEscalation: false
                capabilities: { drop: [ALL] }
              args: [corral, backup, /backups, --keep, "7d"]
              env:
                - { name: CORRAL_SERVER, value: "corral-1.corral:2281,corral-2.corral:2281,corral-3.corral:2281" }
                - name: CORRAL_AUTH
                  valueFrom: { secretKeyRef: { name: corral-members, key: operator.auth } }
                - { name: CORRAL_CA_FILE, value: /etc/corral/ca.crt }
                - { name: CORRAL_CERT_FILE, value: /etc/corral/tls-combined.pem }
              resources: {"limits":{"memory":"1Gi"},"requests":{"cpu":"250m","memory":"256Mi"}}
              volumeMounts:
                - { name: backups, mountPath: /backups }
                - { name: certificates, mountPath: /etc/corral }
          volumes:
            - { name: backups, persistentVolumeClaim: { claimName: corral-backup } }
            - { name: certificates, secret: { secretName: corral-tls } }
