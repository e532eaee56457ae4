{{- $name := printf "%s-platform" .Release.Name -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
spec:
  selector: { app: {{ $name }} }
  ports:
    - { name: http, port: 8181 }
    - { name: grpc, port: 8182 }
    {{- if (.Values.consul).enabled }}
    - { name: consul, port: 8500 }
    {{- end }}
    {{- if (.Values.dns).enabled }}
    - { name: dns, port: 53, targetPort: dns, protocol: UDP }
    - { name: dns-tcp, port: 53, targetPort: dns-tcp }
    {{- end }}
---
# The address of each pod, for Prometheus.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-pods
  labels: { metrics-of: {{ $name }} }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: {{ $name }} }
  ports:
    - { name: http, port: 8181 }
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
kind: Deployment
metadata:
  name: {{ $name }}
spec:
  replicas: {{ .Values.platforms }}
  selector: { matchLabels: { app: {{ $name }} } }
  template:
    metadata:
      labels: { app: {{ $name }} }
      annotations: {{ include "corral.annotations" (list . (include (print $.Template.BasePath "/configuration.yaml") .)) }}
    spec:
      {{- include "corral.pod" . | nindent 6 }}
      {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (dict "app" $name)) }}
      affinity:
        {{- include "corral.affinity" (list . "preferredDuringSchedulingIgnoredDuringExecution" (dict "weight" 100 "podAffinityTerm" $term)) | nindent 8 }}
      containers:
        - name: platform
          {{- include "corral.container" . | nindent 10 }}
          args: [{{ if (.Values.serviceAccounts).issuer }}sh, /etc/corral-accounts/start.sh, {{ end }}corral, platform, /conf/platform.yaml]
          env:
            {{- include "corral.hostName" .Values.platformEnv }}
            {{- if (.Values.serviceAccounts).issuer }}
            # The script writes this file. The shared platform.yaml must not name it, because a pod without the script may still restart.
            - { name: CORRAL_PLATFORM_AUTH_TOKEN_FILE, value: /dev/shm/corral-tokens.yaml }
            {{- end }}
            {{- include "corral.tracing" . }}
            {{- include "corral.env" .Values.platformEnv }}
          ports:
            - { name: http, containerPort: 8181 }
            - { name: grpc, containerPort: 8182 }
            {{- if (.Values.consul).enabled }}
            - { name: consul, containerPort: 8500 }
            {{- end }}
            {{- if (.Values.dns).enabled }}
            - { name: dns, containerPort: 8600, protocol: UDP }
            - { name: dns-tcp, containerPort: 8600 }
            {{- end }}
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
          {{- with ternary .Values.platformPreStopSeconds 5 (hasKey .Values "platformPreStopSeconds") | int }}
          # Kubernetes stops a pod while its Service still routes to it.
          lifecycle:
            preStop:
              exec: { command: [sleep, {{ quote . }}] }
          {{- end }}
          resources: {{ toJson .Values.platformResources }}
          volumeMounts:
            - { name: configuration, mountPath: /conf }
            - { name: certificates, mountPath: /etc/corral }
            - { name: tokens, mountPath: /etc/corral-tokens }
            {{- if (.Values.serviceAccounts).issuer }}
            - { name: accounts, mountPath: /etc/corral-accounts }
            {{- end }}
            {{- if (.Values.serviceAccounts).keysFromApiServer }}
            - { name: kubernetes, mountPath: /etc/corral-kubernetes }
            {{- end }}
            {{- if (.Values.audit).enabled }}
            - { name: audit, mountPath: /var/log/corral }
            {{- end }}
            {{- range $index, $secret := .Values.platformSecrets }}
            - { name: secret-{{ $index }}, mountPath: {{ printf "/etc/corral-secrets/%s" $secret | quote }} }
            {{- end }}
      volumes:
        - { name: configuration, configMap: { name: {{ .Release.Name }} } }
        - { name: certificates, secret: { secretName: {{ .Values.certificates.platformSecretName }} } }
        - { name: tokens, secret: { secretName: {{ .Release.Name }}-tokens } }
        {{- if (.Values.serviceAccounts).issuer }}
        - { name: accounts, configMap: { name: {{ .Release.Name }}-service-accounts } }
        {{- end }}
        {{- if (.Values.serviceAccounts).keysFromApiServer }}
        # Kubernetes lets every service account read the signing keys, so the pod needs no role.
        - name: kubernetes
          projected:
            sources:
              - serviceAccountToken: { path: token, expirationSeconds: 3600 }
              - configMap: { name: kube-root-ca.crt }
        {{- end }}
        {{- if (.Values.audit).enabled }}
        - {{ merge (dict "name" "audit") (.Values.audit.volume | default (dict "emptyDir" dict)) | toJson }}
        {{- end }}
        {{- range $index, $secret := .Values.platformSecrets }}
        - { name: secret-{{ $index }}, secret: { secretName: {{ quote $secret }} } }
        {{- end }}
