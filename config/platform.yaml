# A platform alone: `corral platform config/platform.yaml`. The same group may stand in a corral.yaml, beside the coordinator's settings.
# Every setting is listed with its default. An environment variable wins over the file:
# CORRAL_PLATFORM_HTTP_PORT is http.port, CORRAL_PLATFORM_AUTH_TOKEN_FILE is auth.tokenFile.
platform:
  # Whether `corral serve FILE` runs a platform beside its coordinator. `corral serve` without a file does; `corral platform` always does.
  # enabled: true

  # The ensemble, as host:port,host:port/chroot. Default: the embedded member, or 127.0.0.1:2181.
  # connect: zk1:2181,zk2:2181,zk3:2181
  # Connects to the ensemble over TLS. The client certificate is optional.
  # connectTls:
  #   caFile: /etc/corral/ca.pem
  #   certFile: /etc/corral/platform.pem
  #   keyFile: /etc/corral/platform.key
  # The timeout of the platform's own session with the ensemble.
  sessionTimeoutMs: 10000
  # The region that this platform serves; see docs/integrations/regions.md.
  # region: eu

  # The environment that every page of the console names; see docs/guide/environments.md.
  # environment:
  #   name: staging
  #   # blue, gray, green, orange, red, violet or yellow.
  #   color: blue
  #   # The consoles to which keys can be promoted. The sign-in page shows these links too.
  #   links: ['prod=https://corral.example.net']

  http:
    # To listen on any address but loopback, set auth.tokenFile and tls.certFile.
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

  # Serves Consul's HTTP API, and answers DNS queries for names below .consul.
  consul:
    enabled: false
    # Default: http.address.
    # address: 127.0.0.1
    port: 8500
    datacenter: dc1
    # The networks of your load balancers, such as 10.0.5.0/28. For their requests, X-Forwarded-For names the caller's address.
    trustedProxies: []
    # The instances of a host are deregistered when it has been unreachable for this long. Give all platforms the same value.
    reconnectTimeoutMs: 259200000
    # With yaml or properties, the platform adds the key "data", which Spring Cloud Consul reads in those formats.
    dataFormat: none

  # Answers DNS queries for services and failover groups, over UDP and TCP.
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
    # The limit applies to each client address; 0 means no limit.
    queriesPerSecondMax: 2000

  # TLS for HTTP and gRPC. The files are PEM or PKCS#12, and are reloaded when they change.
  # tls:
  #   certFile: platform.pem
  #   # Omit this if certFile also contains the private key.
  #   keyFile: platform.key
  #   # The first line of this file is the password of the files above.
  #   passwordFile: password.txt
  #   # The CAs of client certificates. clientAuth is none, want or need.
  #   caFile: ca.pem
  #   # The revocation lists of these CAs.
  #   crlFile: ca.crl
  #   clientAuth: none

  # Tokens and roles; see config/tokens.yaml. Without a token file, every caller has every role.
  # auth:
  #   tokenFile: tokens.yaml
  #   # Also accept the tokens that `corral token issue` stores in the cluster. Turn it on only if ACLs protect the tree.
  #   storedTokens: false
  #   # An OpenID provider whose tokens (JWT) are also accepted. The token file says what its groups may do.
  #   oidc:
  #     issuer: https://login.example.net
  #     # A token is accepted only if it names this audience. The console sends the access token if that names it, and otherwise the
  #     # ID token, which is issued to clientId. So keep both values equal, unless your access tokens name another audience.
  #     audience: corral
  #     # The claim that lists a user's groups. It may be a path, such as realm_access.roles. While the provider's keys are
  #     # unavailable, its new tokens get status 503.
  #     groupsClaim: groups
  #     # A public client for the console's single sign-on (authorization code with PKCE). Its redirect URI is the console's URL with a
  #     # trailing slash. The provider must allow requests from the console's origin; in Keycloak, add that to the client's Web origins.
  #     # The console must be served over HTTPS or on loopback, and the token endpoint must be on the issuer's origin. The console renews
  #     # its token with the refresh token. Signing out of the console does not sign the user out of the provider.
  #     clientId: corral
  #     scope: openid profile email
  #   # The platform's credentials for the ensemble, such as digest:platform:PASSWORD. See docs/reference/security.md.
  #   credentialFile: platform.auth

  # Allows listening beyond loopback without a token file or without TLS, as behind a proxy that ends TLS.
  # insecure: true

  # Logs writes, failed logins and denied requests as JSON lines.
  audit:
    enabled: false
    # Also log successful reads.
    reads: false
    directory: ./data/audit

  limits:
    bodyBytesMax: 10485760
    # These rates apply to each caller, which is a token, or an address while authentication is off. 0 means no limit.
    # Heartbeats have a separate limit of the same size as reads.
    readsPerSecondMax: 20000
    writesPerSecondMax: 2000
    # How many watches, streams and long polls may be open at once.
    streamsMax: 10000
    # How many of those one caller may have open.
    streamsPerCallerMax: 5000
    connectionsMax: 20000
    # How many reads may wait while the platform is busy; as many writes may wait in a second queue. Beyond that, requests get
    # status 429. Heartbeats are not queued. See docs/reference/overload.md.
    queuedMax: 10000
    # How long a request may wait in its queue before it is rejected.
    queuedMsMax: 5000
    # How long a starting platform may keep its ports closed while it loads the instances. Your liveness probe must allow that time.
    closedAtStartMsMax: 10000

  # Records the timeline. Any platform may become the recorder, so give all of them the same limits.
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
    # The path below which instances are stored. Curator and Spring Cloud use the same default.
    root: /services
    # Use spring if consumers use Spring Cloud Zookeeper, and otherwise none. Plain Curator cannot read the spring payload.
    payload: none
    # Defaults for health checks.
    checks:
      intervalMs: 10000
      timeoutMs: 2000
      # Networks that checks may not probe. Default: link-local, and loopback unless the platform listens only there.
      # deniedNetworks: [169.254.0.0/16, 'fe80::/10', 127.0.0.0/8, '::1']
      # Networks that checks may probe even though deniedNetworks covers them.
      allowedNetworks: []
    # When many instances vanish at once, consumers keep them listed and platforms probe them. An instance is removed after this
    # many consecutive failures.
    selfPreservation:
      intervalMs: 2000
      timeoutMs: 1000
      failures: 3

  config:
    root: /corral/config
    # The keys of encrypted values, one on each line as id:base64. You can also pass them in CORRAL_CONFIG_KEYS.
    # keyFile: keys.txt

  # Issues SPIFFE certificates for the mesh; see docs/integrations/mesh-security.md. This requires encryption keys, and the settings must be the
  # same on all platforms.
  identity:
    enabled: false
    # A service's identity is spiffe://TRUST-DOMAIN/service/NAME.
    trustDomain: corral
    # Certificates are renewed before half of this time.
    lifetimeSeconds: 86400

  # Mirrors one namespace in Spring Cloud Zookeeper's layout. The settings must be the same on all platforms.
  # spring:
  #   namespace: shop
  #   root: /config
  #   # Write encrypted values in plain text, instead of omitting them.
  #   decrypt: false

  # The gates that rollout stages can name. Define the same gates on every platform; see docs/reference/rollouts.md.
  # gates:
  #   checks-pass: { kind: registry, service: pricing }
  #   smoke-test: { kind: http, url: "http://10.0.0.5/smoke" }
  #   few-errors: { kind: prometheus, url: "http://prometheus:9090", query: "sum(rate(errors_total[1m]))", max: 0.1 }

  # Receivers of signed events; see docs/integrations/webhooks.md.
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
