{{- with .Values.serviceAccounts }}
{{- if .issuer }}
{{- $subjects := list }}
{{- range $account, $grants := .grants }}
{{- $subjects = append $subjects (dict "name" (printf "system:serviceaccount:%s" (replace "/" ":" $account)) "grants" $grants) }}
{{- end }}
{{- $issuer := dict "issuer" .issuer "audience" (.audience | default "corral") "subjects" $subjects }}
{{- if .keysFromApiServer }}{{ $_ := set $issuer "kubernetesCredentials" "/etc/corral-kubernetes" }}
{{- else if .keys }}{{ $_ := set $issuer "keysFile" "/etc/corral-accounts/keys.json" }}{{ end }}
# No checksum of this ConfigMap is in the pods, because running platforms follow its changes.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $.Release.Name }}-service-accounts
data:
  issuers.yaml: |
    {{- dict "issuers" (list $issuer) | toYaml | nindent 4 }}
  {{- with .keys }}
  keys.json: {{ quote . }}
  {{- end }}
  start.sh: |
    # A platform reads one token file, so the operator's tokens and the service accounts are joined, and again when either changes.
    # The result is in /dev/shm, because "kubectl drain" refuses to evict a pod that has an emptyDir.
    joined=/dev/shm/corral-tokens.yaml
    join_files() {
      { cat /etc/corral-tokens/tokens.yaml && echo && cat /etc/corral-accounts/issuers.yaml; } > $joined.new || return
      cmp -s $joined.new $joined || mv $joined.new $joined
    }
    join_files || exit
    while sleep 1 && kill -0 $$; do join_files; done &
    exec "$@"
{{- else if .grants }}
{{- fail "serviceAccounts.grants requires serviceAccounts.issuer; \"kubectl get --raw /.well-known/openid-configuration\" shows it" }}
{{- end }}
{{- end }}
