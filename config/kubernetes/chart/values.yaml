image: corral:0.7.0

# An odd number. docs/reference/chart.md says how to change it while the members serve.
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
# Any setting of `platform` in docs/reference/settings.md, merged over the chart's own. A list replaces the chart's list. For example:
#   auth: { oidc: { issuer: 'https://login.example.net', audience: corral } }
#   config: { keyFile: /etc/corral-secrets/corral-keys/keys }
#   gates: { checks-pass: { kind: registry, service: pricing } }
platformSettings: {}
# Secrets that platforms mount at /etc/corral-secrets/NAME, such as encryption keys and webhook secrets.
platformSecrets: []
# Lets pods use the platforms with the tokens of their service accounts; see docs/operations/kubernetes.md.
serviceAccounts:
  # The issuer that `kubectl get --raw /.well-known/openid-configuration` shows. While it is empty, such tokens are not accepted.
  issuer: ''
  # The audience that pods request for their projected tokens.
  audience: corral
  # Platforms get the signing keys from this cluster's API server, and so follow their rotation. It takes precedence over keys.
  keysFromApiServer: false
  # A fixed copy of the keys, given with --set-file. Without either, platforms ask the issuer's public URL.
  keys: ''
  # What each service account may do, by NAMESPACE/NAME, in the form of config/tokens.yaml. For example:
  #   shop/pricing: [{ role: writer, services: pricing }, { role: reader, namespace: shop, services: '*' }]
  grants: {}
# A CronJob that takes a full copy, checks it, and deletes the expired ones.
backup:
  # You must choose.
  # enabled: true
  schedule: '17 * * * *'
  keep: 7d
  # An existing PersistentVolumeClaim. While it is empty, the chart creates one that outlasts the release.
  claimName: ''
  size: 20Gi
  className: ''
# Platforms listen on IPv6 as well as IPv4. A cluster that has only IPv6 needs it; members always listen on both.
ipv6: false
consul:
  # Serves Consul's API at port 8500 of the platforms' Service, with TLS.
  enabled: false
dns:
  # Serves DNS at port 53 of the platforms' Service. It has no authentication.
  enabled: false
audit:
  enabled: false
  # The volume for the audit log, which pods must not share. By default it is an emptyDir, which is deleted with its pod.
  volume: {}

# Publishes the API and the console under a host name.
ingress:
  # While it is empty, there is no Ingress.
  host: ''
  className: ''
  # The certificate for the host. While it is empty, the controller uses its default certificate.
  tlsSecretName: ''
  # Platforms speak only HTTPS, and each controller has its own annotation for that. For example:
  #   nginx.ingress.kubernetes.io/backend-protocol: HTTPS
  annotations: {}
# Lets the Prometheus Operator scrape members and platforms.
serviceMonitor:
  enabled: false
  # This Secret has ca.crt, a client certificate with its key in tls-combined.pem, and a platform's token in token.
  secretName: corral-monitoring
  # The labels by which your Prometheus selects its ServiceMonitors.
  labels: {}

clusterDomain: cluster.local
certificates:
  # The secrets of members and platforms have tls-combined.pem, a certificate with its key, and ca.crt.
  secretName: corral-tls
  platformSecretName: corral-platform-tls
  # cert-manager makes the secrets if it has an issuer, such as { kind: ClusterIssuer, name: internal }. Otherwise you do: see docs/reference/chart.md.
  issuer: {}

# More fields for the specification of every pod, such as imagePullSecrets, nodeSelector and tolerations. affinity and securityContext
# are merged with the chart's own; other fields replace them.
pods: {}
# Annotations for the pods of members and platforms.
podAnnotations: {}
# Where spans are sent, as OTLP over HTTP, such as http://collector.monitoring:4318. Empty: nothing is traced.
tracingEndpoint: ''
