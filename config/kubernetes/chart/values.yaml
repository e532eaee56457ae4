image: corral:0.2.0

# An odd number. docs/deploy.md says how to change it while the members serve.
members: 3
# Those that form the ensemble at its first start. Leave it as it is afterwards.
initialMembers: 3
# Off: several members may share a node, as on a cluster for development. The loss of that node is then the loss of the ensemble.
memberPerNode: true
storage:
  size: 10Gi
  # Empty: the default class of the cluster.
  className: ''
memberResources:
  requests: { cpu: 250m, memory: 256Mi }
  limits: { memory: 1Gi }
# More entries for the container's env.
memberEnv: []

# HTTP and gRPC. Platforms keep no state.
platforms: 2
platformResources:
  requests: { cpu: 250m, memory: 256Mi }
  limits: { memory: 1Gi }
# More entries for the container's env, such as { name: NODE_OPTIONS, value: --max-old-space-size=1536 }.
platformEnv: []
# How long a terminating platform keeps serving. It counts towards pods.terminationGracePeriodSeconds, by default 30.
platformPreStopSeconds: 5
# Any setting of `platform` in docs/settings.md, merged over the chart's own. A list replaces the chart's list. For example:
#   auth: { oidc: { issuer: 'https://login.example.net', audience: corral } }
#   config: { keyFile: /etc/corral-secrets/corral-keys/keys }
#   gates: { checks-pass: { kind: registry, service: pricing } }
platformSettings: {}
# Secrets that platforms mount at /etc/corral-secrets/NAME, such as encryption keys and webhook secrets.
platformSecrets: []
dns:
  # Serves DNS at port 53 of the platforms' Service. It has no authentication.
  enabled: false
audit:
  enabled: false
  # The volume for the audit log, which pods must not share. By default it is an emptyDir, which is deleted with its pod.
  volume: {}

clusterDomain: cluster.local
certificates:
  # The secrets of members and platforms have tls-combined.pem, a certificate with its key, and ca.crt.
  secretName: corral-tls
  platformSecretName: corral-platform-tls
  # cert-manager makes the secrets if it has an issuer, such as { kind: ClusterIssuer, name: internal }. Otherwise you do: see docs/deploy.md.
  issuer: {}

# More fields for the specification of every pod, such as imagePullSecrets, nodeSelector and tolerations. affinity and securityContext
# are merged with the chart's own; other fields replace them.
pods: {}
# Where spans are sent, as OTLP over HTTP, such as http://collector.monitoring:4318. Empty: nothing is traced.
tracingEndpoint: ''
