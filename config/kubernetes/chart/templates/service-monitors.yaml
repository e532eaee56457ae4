{{- $name := .Release.Name -}}
{{- with .Values.serviceMonitor }}
{{- if .enabled }}
{{- $secret := .secretName | default "corral-monitoring" }}
{{- $tls := dict "serverName" "localhost" "ca" (dict "secret" (dict "name" $secret "key" "ca.crt")) }}
{{- $certificate := dict "name" $secret "key" "tls-combined.pem" }}
{{- $members := dict "port" "admin" "tlsConfig" (merge (dict "cert" (dict "secret" $certificate) "keySecret" $certificate) $tls) }}
{{- $platforms := dict "port" "http" "tlsConfig" $tls "authorization" (dict "credentials" (dict "name" $secret "key" "token")) }}
{{- $monitor := . }}
{{- range $suffix, $endpoint := dict "" $members "-platform" $platforms }}
{{- /* The alerts and dashboards select their data by these names of jobs. */}}
{{- $job := dict "action" "replace" "targetLabel" "job" "replacement" (printf "corral%s" $suffix) }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}{{ $suffix }}
  {{- with $monitor.labels }}
  labels: {{ toJson . }}
  {{- end }}
spec:
  selector: { matchLabels: { metrics-of: {{ $name }}{{ $suffix }} } }
  endpoints:
    {{- list (merge (dict "scheme" "https" "relabelings" (list $job)) $endpoint) | toYaml | nindent 4 }}
{{- end }}
{{- end }}
{{- end }}
