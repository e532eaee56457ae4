{{- define "corral.members" -}}
{{- $name := .Release.Name -}}
{{- range $id := untilStep 1 (int (add1 .Values.members)) 1 }}
    server.{{ $id }}={{ $name }}-{{ $id }}.{{ $name }}:2888:3888{{ if gt $id (int $.Values.initialMembers) }}:observer{{ end }}
{{- end }}
{{- end }}

{{- define "corral.servers" -}}
{{- $name := .Release.Name -}}
{{- $servers := list -}}
{{- range $id := untilStep 1 (int (add1 .Values.members)) 1 }}
{{- $servers = append $servers (printf "%s-%d.%s:2281" $name $id $name) }}
{{- end }}
{{- join "," $servers }}
{{- end }}

{{- define "corral.settings" }}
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
{{- end }}

{{- define "corral.container" -}}
image: {{ .Values.image }}
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: { drop: [ALL] }
{{- end }}

{{/* The chart's defaults with `pods` over them. A field of securityContext that is null is left out. */}}
{{- define "corral.pod" -}}
{{- $context := dict "runAsNonRoot" true "runAsUser" 1000 "runAsGroup" 1000 "fsGroup" 1000 "seccompProfile" (dict "type" "RuntimeDefault") -}}
{{- range $key, $value := (.Values.pods).securityContext -}}
{{- if kindIs "invalid" $value }}{{ $_ := unset $context $key }}{{ else }}{{ $_ := set $context $key $value }}{{ end -}}
{{- end -}}
{{- $pod := dict "securityContext" $context "automountServiceAccountToken" false "enableServiceLinks" false "terminationGracePeriodSeconds" 30 -}}
{{- range $key, $value := omit (.Values.pods | default dict) "affinity" "securityContext" -}}
{{- $_ := set $pod $key $value -}}
{{- end -}}
{{- toYaml $pod -}}
{{- end }}

{{/* podAnnotations, with the checksum that restarts a pod when its settings change. Takes the context and the settings. */}}
{{- define "corral.annotations" -}}
{{- merge (dict "checksum/configuration" (index . 1 | sha256sum)) ((index . 0).Values.podAnnotations | default dict) | toJson }}
{{- end }}

{{/* Takes the user's entries of env. One of them may set the variable itself, and server-side apply rejects a name that occurs twice. */}}
{{- define "corral.hostName" }}
{{- $isSet := false }}
{{- range . }}{{ if eq .name "CORRAL_HOST_NAME" }}{{ $isSet = true }}{{ end }}{{ end }}
{{- if not $isSet }}
            # What `corral evacuate` calls this host.
            - { name: CORRAL_HOST_NAME, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }
{{- end }}
{{- end }}

{{- define "corral.env" }}
{{- range . }}
            - {{ toJson . }}
{{- end }}
{{- end }}

{{/* The names of a host, from its own namespace and from others. Takes the context and the short name. */}}
{{- define "corral.hostNames" -}}
{{- $root := index . 0 -}}
{{- $host := index . 1 -}}
{{- $inNamespace := printf "%s.%s" $host $root.Release.Namespace -}}
{{- $domain := $root.Values.clusterDomain | default "cluster.local" -}}
{{- toJson (list $host $inNamespace (printf "%s.svc" $inNamespace) (printf "%s.svc.%s" $inNamespace $domain)) }}
{{- end }}

{{/* pods.affinity with one more term of anti-affinity. Takes the context, the name of the list and the term. */}}
{{- define "corral.affinity" -}}
{{- $affinity := deepCopy (((index . 0).Values.pods).affinity | default dict) -}}
{{- with index . 2 }}
{{- $anti := $affinity.podAntiAffinity | default dict -}}
{{- $_ := set $anti (index $ 1) (append (get $anti (index $ 1) | default list) .) -}}
{{- $_ := set $affinity "podAntiAffinity" $anti -}}
{{- end }}
{{- toYaml $affinity }}
{{- end }}

{{- define "corral.tracing" }}
{{- with .Values.tracingEndpoint }}
            - { name: OTEL_EXPORTER_OTLP_ENDPOINT, value: {{ quote . }} }
{{- end }}
{{- end }}

{{- define "corral.certificate" }}
  issuerRef: {{ toJson . }}
  usages: [server auth, client auth]
  privateKey: { algorithm: ECDSA, size: 256, rotationPolicy: Always }
  additionalOutputFormats: [{ type: CombinedPEM }]
{{- end }}
