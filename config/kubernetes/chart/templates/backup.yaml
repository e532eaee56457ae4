{{- /* There is no default, because "helm --wait" would wait for a volume that binds only with the first backup. */ -}}
{{- if kindIs "invalid" (.Values.backup).enabled }}
{{- fail "the ensemble would have no backups; pass --set backup.enabled=true, or false if you take them in another way" }}
{{- end }}
{{- if .Values.backup.enabled }}
{{- $backup := .Values.backup }}
{{- $name := printf "%s-backup" .Release.Name }}
{{- if not $backup.claimName }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}
  annotations: { helm.sh/resource-policy: keep }
spec:
  accessModes: [ReadWriteOnce]
  {{- with $backup.className }}
  storageClassName: {{ . }}
  {{- end }}
  resources: { requests: { storage: {{ $backup.size | default "20Gi" }} } }
---
{{- end }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}
spec:
  schedule: {{ $backup.schedule | default "17 * * * *" | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      # A job that hangs would keep all later ones from starting.
      activeDeadlineSeconds: 3000
      template:
        metadata:
          labels: { app: {{ $name }} }
        spec:
          {{- include "corral.pod" . | nindent 10 }}
          restartPolicy: Never
          containers:
            - name: backup
              {{- include "corral.container" . | nindent 14 }}
              args: [corral, backup, /backups, --keep, {{ $backup.keep | default "7d" | quote }}]
              env:
                - { name: CORRAL_SERVER, value: {{ include "corral.servers" . | quote }} }
                - name: CORRAL_AUTH
                  valueFrom: { secretKeyRef: { name: {{ .Release.Name }}-members, key: operator.auth } }
                - { name: CORRAL_CA_FILE, value: /etc/corral/ca.crt }
                - { name: CORRAL_CERT_FILE, value: /etc/corral/tls-combined.pem }
              resources: {{ toJson .Values.memberResources }}
              volumeMounts:
                - { name: backups, mountPath: /backups }
                - { name: certificates, mountPath: /etc/corral }
          volumes:
            - { name: backups, persistentVolumeClaim: { claimName: {{ $backup.claimName | default $name }} } }
            - { name: certificates, secret: { secretName: {{ .Values.certificates.secretName }} } }
{{- end }}
