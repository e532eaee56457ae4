{{- define "corral.platformDefaults" }}
{{- $address := .Values.ipv6 | default false | ternary "::" "0.0.0.0" | quote }}
connect: {{ include "corral.servers" . }}
connectTls: { caFile: /etc/corral/ca.crt, certFile: /etc/corral/tls-combined.pem }
auth:
  tokenFile: /etc/corral-tokens/tokens.yaml
  credentialFile: /etc/corral-tokens/platform.auth
tls: { certFile: /etc/corral/tls-combined.pem }
{{- $hostNames := include "corral.hostNames" (list . (printf "%s-platform" .Release.Name)) | fromJsonArray }}
http: { address: {{ $address }}, hostNames: {{ append $hostNames (.Values.ingress).host | compact | toJson }} }
grpc: { address: {{ $address }} }
{{- if (.Values.consul).enabled }}
consul: { enabled: true }
{{- end }}
{{- if (.Values.dns).enabled }}
dns: { enabled: true, address: {{ $address }}, port: 8600 }
{{- end }}
{{- if (.Values.audit).enabled }}
audit: { enabled: true, directory: /var/log/corral }
{{- end }}
{{- end -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
data:
  zoo.cfg: |
{{- include "corral.settings" . }}
    # For the first start of a member. Later ones take the members from the tree.
{{- include "corral.members" . }}
  platform.yaml: |
    platform:
      {{- mergeOverwrite (include "corral.platformDefaults" . | fromYaml) (deepCopy (.Values.platformSettings | default dict)) | toYaml | nindent 6 }}
