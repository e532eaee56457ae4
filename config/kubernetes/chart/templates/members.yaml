{{- $name := .Release.Name -}}
# The names of the members, which they need before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: { metrics-of: {{ $name }} }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: {{ $name }} }
  ports:
    - { name: clients, port: 2281 }
    - { name: quorum, port: 2888 }
    - { name: election, port: 3888 }
    - { name: admin, port: 8180 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: {{ $name }} } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
spec:
  serviceName: {{ $name }}
  replicas: {{ .Values.members }}
  ordinals: { start: 1 }
  # They form a quorum only together. Updates still go one by one.
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: {{ $name }} } }
  template:
    metadata:
      labels: { app: {{ $name }} }
      annotations: {{ include "corral.annotations" (list . (include "corral.settings" .)) }}
    spec:
      {{- include "corral.pod" . | nindent 6 }}
      {{- if or .Values.memberPerNode (.Values.pods).affinity }}
      {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (dict "app" $name)) }}
      affinity:
        {{- include "corral.affinity" (list . "requiredDuringSchedulingIgnoredDuringExecution" (and .Values.memberPerNode $term)) | nindent 8 }}
      {{- end }}
      containers:
        - name: member
          {{- include "corral.container" . | nindent 10 }}
          env:
            {{- include "corral.hostName" .Values.memberEnv }}
            - name: ZOO_MY_ID
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" } }
            # The operator may do everything.
            - name: SUPER_DIGEST
              valueFrom: { secretKeyRef: { name: {{ $name }}-members, key: super-digest } }
            - { name: JVMFLAGS, value: '-Dzookeeper.DigestAuthenticationProvider.superDigest=$(SUPER_DIGEST)' }
            # For `kubectl exec POD -- corral …`.
            - name: CORRAL_AUTH
              valueFrom: { secretKeyRef: { name: {{ $name }}-members, key: operator.auth } }
            - { name: CORRAL_SERVER, value: 'localhost:2281' }
            - { name: CORRAL_CA_FILE, value: /etc/corral/ca.crt }
            - { name: CORRAL_CERT_FILE, value: /etc/corral/tls-combined.pem }
            {{- include "corral.tracing" . }}
            {{- include "corral.env" .Values.memberEnv }}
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
          resources: {{ toJson .Values.memberResources }}
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: configuration, mountPath: /conf }
            - { name: certificates, mountPath: /etc/corral }
            - { name: secrets, mountPath: /etc/corral-members }
            - { name: tokens, mountPath: /etc/corral-tokens }
      volumes:
        - { name: configuration, configMap: { name: {{ $name }} } }
        - { name: certificates, secret: { secretName: {{ .Values.certificates.secretName }} } }
        - { name: secrets, secret: { secretName: {{ $name }}-members } }
        - { name: tokens, secret: { secretName: {{ $name }}-tokens, items: [{ key: platform.auth, path: platform.auth }] } }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources: { requests: { storage: {{ .Values.storage.size }} } }
