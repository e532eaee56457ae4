# A platform alone: `corral platform config/platform.yaml`. The same group may stand in a corral.yaml, beside the coordinator's settings.
# Every setting is listed with its default. An environment variable wins over the file:
# CORRAL_PLATFORM_HTTP_PORT is http.port, CORRAL_PLATFORM_AUTH_TOKEN_FILE is auth.tokenFile.
platform:
  # Whether `corral serve FILE` runs a platform beside its coordinator. `corral serve` without a file does; `corral platform` always does.
  # enabled: true

  # The ensemble, as host:port,host:port/chroot. Default: the embedded member, or 127.0.0.1:2181.
  # connect: zk1:2181,zk2:2181,zk3:2181
  # TLS to the ensemble, with an optional client certificate.
  # connectTls:
  #   caFile: /etc/corral/ca.pem
  #   certFile: /etc/corral/platform.pem
  #   keyFile: /etc/corral/platform.key
  sessionTimeoutMs: 10000
  # The region that this platform serves; see docs/regions.md.
  # region: eu

  http:
    # Any address but loopback requires auth.tokenFile.
    address: 127.0.0.1
    # 0 picks a free port.
    port: 8181
    # Host names that browsers may use, besides single-label names and IP addresses.
    # For example corral.example.net, .example.net for all subdomains, or '*'.
    hostNames: []

  grpc:
    enabled: true
    address: 127.0.0.1
    port: 8182

  # Consul's HTTP API, and names below .consul in DNS.
  consul:
    enabled: false
    # Default: http.address.
    # address: 127.0.0.1
    port: 8500
    datacenter: dc1
    # yaml or properties adds the key "data" that Spring Cloud Consul reads in those formats.
    dataFormat: none

  # Names of services and failover groups, over UDP and TCP.
  dns:
    # DNS is unauthenticated, so by default it is enabled only without auth.tokenFile.
    # enabled: true
    address: 127.0.0.1
    # Default: 8600, or no DNS if that port is in use.
    # port: 8600
    domain: corral
    # How long answers may be cached.
    ttlSeconds: 5
    # Upstream resolvers for other domains. If empty, such queries are refused.
    resolvers: []
    # Per client address; 0 for no limit.
    queriesPerSecondMax: 2000

  # TLS for HTTP and gRPC. The files are PEM or PKCS#12, and are reloaded when they change.
  # tls:
  #   certFile: platform.pem
  #   # Unless the same file has the private key.
  #   keyFile: platform.key
  #   # Its first line is the password of the files.
  #   passwordFile: password.txt
  #   # The CAs of client certificates. clientAuth is none, want or need.
  #   caFile: ca.pem
  #   # The revocation lists of these CAs.
  #   crlFile: ca.crl
  #   clientAuth: none

  # Tokens and roles; see config/tokens.yaml. Without a token file, every caller has every role.
  # auth:
  #   tokenFile: tokens.yaml
  #   # An OpenID provider whose tokens (JWT) are accepted, too. The token file says what its groups may do.
  #   oidc:
  #     issuer: https://login.example.net
  #     audience: corral
  #     # May be a path, such as realm_access.roles. While the provider's keys are unavailable, its new tokens get 503.
  #     groupsClaim: groups
  #     # A public client for the console's single sign-on (authorization code with PKCE). Its redirect URI is the console's URL with a
  #     # trailing slash. Requires HTTPS or loopback, and a token endpoint on the issuer's origin. The console sends the access token if
  #     # that names the audience, and otherwise the ID token, and renews it with the refresh token. Signing out is local to the console.
  #     clientId: corral-console
  #     scope: openid profile email
  #   # The platform's credentials for the ensemble, such as digest:platform:PASSWORD. See docs/security.md.
  #   credentialFile: platform.auth

  # Allows listening beyond loopback without a token file.
  # insecure: true

  # Logs writes, failed logins and denied requests as JSON lines.
  audit:
    enabled: false
    # Also log successful reads.
    reads: false
    directory: ./data/audit

  limits:
    bodyBytesMax: 10485760
    # Per caller: a token, or an address while authentication is off. 0: no limit.
    # Heartbeats have a separate limit of the same size as reads.
    readsPerSecondMax: 20000
    writesPerSecondMax: 2000
    # Concurrent watches, streams and long polls.
    streamsMax: 10000
    # The same, per caller.
    streamsPerCallerMax: 5000
    connectionsMax: 20000
    # Reads that may wait while the platform is busy, and as many writes. Further ones get status 429. Heartbeats never wait.
    queuedMax: 10000
    # How long a request may wait.
    queuedMsMax: 5000

  # The timeline. Give all platforms the same limits.
  events:
    enabled: true
    retentionMs: 604800000
    sizeBytesMax: 33554432

  # After another platform has started, ask the connections above this platform's share to reconnect.
  rebalance:
    enabled: true
    # Platforms share connections only within a group. By default it is the region, or "default" without one.
    # group: edge

  registry:
    # Curator's and Spring Cloud's default.
    root: /services
    # none, or spring for Spring Cloud Zookeeper consumers. Plain Curator cannot read the spring payload.
    payload: none
    # Defaults for health checks.
    checks:
      intervalMs: 10000
      timeoutMs: 2000
      # Networks that checks may not probe. Default: link-local, and loopback unless the platform listens only there.
      # deniedNetworks: [169.254.0.0/16, 'fe80::/10', 127.0.0.0/8, '::1']
      # Exceptions to deniedNetworks.
      allowedNetworks: []
    # Probes of preserved instances: interval, timeout, and consecutive failures before removal.
    selfPreservation:
      intervalMs: 2000
      timeoutMs: 1000
      failures: 3

  config:
    root: /corral/config
    # Keys for values that are encrypted at rest, as lines id:base64. CORRAL_CONFIG_KEYS holds them in the environment.
    # keyFile: keys.txt

  # SPIFFE certificates for the mesh; see docs/mesh-security.md. Requires encryption keys, and must match on all platforms.
  identity:
    enabled: false
    # A service's identity is spiffe://TRUST-DOMAIN/service/NAME.
    trustDomain: corral
    # Certificates are renewed before half of this time.
    lifetimeSeconds: 86400

  # Mirrors one namespace in Spring Cloud Zookeeper's layout. Must match on all platforms.
  # spring:
  #   namespace: shop
  #   root: /config
  #   # Write encrypted values in plain text, instead of omitting them.
  #   decrypt: false

  # Gates for rollout stages.
  # gates:
  #   checks-pass: { kind: registry, service: pricing }
  #   smoke-test: { kind: http, url: "http://10.0.0.5/smoke" }
  #   few-errors: { kind: prometheus, url: "http://prometheus:9090", query: "sum(rate(errors_total[1m]))", max: 0.1 }

  # Receivers of signed events; see docs/webhooks.md.
  # webhooks:
  #   chat: { url: "https://hooks.example.com/corral", secretFile: /etc/corral/chat.secret }

  log:
    # error, warn, info or debug
    level: info
    # json or text. Default: text when embedded or on a terminal, otherwise json.
    # format: json

  # OpenTelemetry traces, exported as OTLP over HTTP.
  # tracing:
  #   endpoint: http://127.0.0.1:4318
  #   # The percentage of requests without a parent span that are traced.
  #   sampledPercent: 100
