# The full form of the configuration: `corral serve config/corral.yaml`.
# Every setting is listed with its default. In brackets: the key in zoo.cfg.

# The length of a tick. The limits between members are counted in ticks, and by default so are session timeouts. [tickTime]
tickMs: 2000

data:
  # The data directory. Apache ZooKeeper's data in it (version-2) is imported at the first start. [dataDir]
  directory: ./data
  # A separate directory for the transaction log. Default: the data directory. [dataLogDir]
  # logDirectory: /var/lib/corral/log
  # A scrub verifies every record of the tree's file. This is the pause between two scrubs; with 0, the member scrubs only once
  # after each start. [corral.treeScrubIntervalMs]
  scrubIntervalMs: 600000
  # If false, the member refuses to start without its directories. [datadir.autocreate]
  createDirectories: true
  # A sync of the transaction log that takes longer than this is logged and counted. [fsync.warningthresholdms]
  logSyncWarningMs: 1000

clients:
  # 0 picks a free port. [clientPort]
  port: 2181
  # Default: loopback only. [clientPortAddress]
  # address: 0.0.0.0
  # The TLS client port and its address. Requires the files under `tls`.
  # [secureClientPort, secureClientPortAddress]
  # tlsPort: 2281
  # tlsAddress: 0.0.0.0
  # Also accept TLS on the plain port. [client.portUnification]
  portUnification: false
  # If false, only the TLS port is open. [no clientPort beside secureClientPort]
  plainEnabled: true
  # How many connections one address may open; 0 means no limit. [maxClientCnxns]
  connectionsPerAddressMax: 60
  # How many connections the member accepts in all; 0 means no limit. [maxCnxns]
  connectionsMax: 0
  # Maximum request size, which also limits znode data. [jute.maxbuffer]
  frameBytesMax: 1048575
  # The member stops reading from a connection that has this many unanswered requests. While the member has four times as many
  # in all, each connection may have only 16 unanswered writes. [globalOutstandingLimit]
  outstandingRequestsMax: 1000
  # These rates apply to each user or anonymous session; 0 means no limit. Requests above them fail with ThrottledOp.
  # [corral.requestsPerSecondMax, corral.bytesPerSecondMax]
  requestsPerSecondMax: 0
  bytesPerSecondMax: 0

# The server's certificate, as PEM or PKCS#12. Changed files are reloaded.
tls:
  # The certificate with its chain, and the private key if it has no file of its own. [ssl.keyStore.location]
  # certFile: /etc/corral/server.pem
  # keyFile: /etc/corral/server.key
  # The password of the private key or PKCS#12 file. [ssl.keyStore.password, ssl.keyStore.passwordPath]
  # password: secret
  # passwordFile: /etc/corral/key-password
  # The CAs of the clients' certificates. [ssl.trustStore.location, ssl.trustStore.password, ssl.trustStore.passwordPath]
  # caFile: /etc/corral/ca.pem
  # caPassword: secret
  # caPasswordFile: /etc/corral/ca-password
  # The revocation lists of all these CAs, PEM or DER. An expired list rejects every certificate of its CA. [ssl.crlFile]
  # crlFile: /etc/corral/revoked.pem
  # Refuse to start without crlFile. [ssl.crl]
  crlRequired: false
  # Whether clients must present a certificate: need (required), want (optional) or none. [ssl.clientAuth]
  clientAuth: need
  # The protocol is TLSv1.2, TLSv1.3, or TLS for both. You can list the versions in enabledProtocols instead.
  # [ssl.protocol, ssl.enabledProtocols]
  protocol: TLS
  enabledProtocols: []
  # The allowed cipher suites, by their Java or OpenSSL names. Default: those of Node.js. [ssl.ciphersuites]
  cipherSuites: []

sessions:
  # The shortest and the longest session timeout that a client can get; -1 means 2 and 20 ticks. [minSessionTimeout, maxSessionTimeout]
  timeoutMsMin: -1
  timeoutMsMax: -1

# Which four-letter commands are answered on the client port; '*' for all. [4lw.commands.whitelist]
fourLetterWords: [srvr]

# Admin pages, health and metrics over HTTP. [admin.enableServer, admin.serverAddress, admin.serverPort]
admin:
  enabled: true
  address: 127.0.0.1
  port: 8180
  # Host names that browsers may use, besides member names, single-label names and IP addresses.
  # For example corral.example.net, .example.net for all subdomains, or '*'. [corral.admin.hostNames]
  hostNames: []
  # Serve HTTPS only, with the certificates in ensemble.tls, or else in tls. [admin.forceHttps]
  httpsEnabled: false
  # Require a client certificate from a trusted CA. [admin.needClientAuth]
  clientAuthRequired: false

security:
  # The superuser, who bypasses all ACLs: super:<base64 of the SHA-1 of "super:<password>">.
  # [DigestAuthenticationProvider.superDigest]
  # superDigest: super:xQJmxLMiHGwaqBvst5y6rkB6HQs=
  # The roles with which a new tree begins, and the credentials of one of their admins. `corral init` writes both. Later changes are
  # made with `corral acl close`. With only the credentials, a tree that is less than ten minutes old is closed to all but them and
  # the superuser. [corral.initialRolesFile, corral.initialRolesAuthFile]
  # initialRolesFile: acl.yaml
  # initialRolesAuthFile: platform.auth
  # The hash of passwords in digest ACLs. It must be the same on all members. Keep SHA1 if you use `corral init` or
  # `corral acl identity`, because they write digests of that kind.
  # [DigestAuthenticationProvider.digestAlg]
  digestAlgorithm: SHA1
  digestEnabled: true
  # The users of SASL (DIGEST-MD5, SCRAM-SHA-256): lines of user:password, or a JAAS file with a section Server.
  # [java.security.auth.login.config]
  # saslUsersFile: /etc/corral/sasl-users
  # The section of the JAAS file that configures the server. [sasl.serverconfig]
  saslSection: Server
  # Enables Kerberos (GSSAPI) logins. Requires MIT Kerberos and the npm package koffi.
  # [corral.kerberosKeytabFile]
  # kerberosKeytabFile: /etc/corral/zookeeper.keytab
  # Default: any principal in the keytab. [corral.kerberosPrincipal]
  # kerberosPrincipal: zookeeper/zk1.example.com
  # If true, kafka/broker1@EXAMPLE.COM is sasl:kafka@EXAMPLE.COM in ACLs. [kerberos.removeHostFromPrincipal]
  kerberosHostRemoved: false
  # If true, alice@EXAMPLE.COM is sasl:alice in ACLs, if that is the realm of the server. [kerberos.removeRealmFromPrincipal]
  kerberosRealmRemoved: false
  # SASL users who bypass all ACLs. [superUser]
  saslSuperUsers: []
  # Keep the connection, without an identity, after a failed SASL login. [allowSaslFailedClients]
  failedSaslAllowed: false
  # The certificate subject that bypasses all ACLs. [X509AuthenticationProvider.superUser]
  # x509SuperUser: CN=admin,O=Example
  # With the platforms' token file, clients can log in with the scheme token, and ACLs can name a token's holder or role.
  # [corral.tokenFile]
  # tokenFile: /etc/corral/tokens.yaml
  # Require authentication with one of the listed schemes: digest, sasl, x509, token. [enforce.auth.enabled, enforce.auth.schemes]
  authenticationRequired: false
  authenticationSchemes: []
  # Require a SASL login. [sessionRequireClientSASLAuth]
  saslRequired: false
  # Disable all ACL checks. [skipACL]
  aclChecksSkipped: false

# Logs writes, sessions, logins and denied requests as JSON lines. [audit.enable]
audit:
  enabled: false
  # Also log successful reads.
  reads: false
  # Default: corral/audit in the data directory.
  # directory: /var/log/corral
  # Files rotate daily and at this size. The limits apply separately to authenticated and anonymous callers.
  fileBytesMax: 104857600
  filesMax: 30

# OpenTelemetry traces of writes, exported as OTLP over HTTP.
# [corral.tracingEndpoint, corral.tracingSlowMs, corral.tracingSampledPercent]
tracing:
  # endpoint: http://127.0.0.1:4318
  # Writes that take at least this long are traced.
  slowMs: 100
  # The percentage of other writes that are traced.
  sampledPercent: 0

# Reject writes that exceed a quota, instead of only logging them. [enforceQuota]
quotasEnforced: false

# Allow znodes with a time to live. [extendedTypesEnabled]
extendedTypesEnabled: true

# Serve possibly stale reads to clients that opt in, after two seconds (at least one tick) without a leader. [readonlymode.enabled]
readOnlyModeEnabled: false

# The members of the ensemble, identical on all of them. [server.N, group.N, weight.N]
# <host>:<quorum port>:<election port>[:participant|:observer][;[<client host>:]<client port>]
# members:
#   1: zk1.example.net:2888:3888
#   2: zk2.example.net:2888:3888
#   3: zk3.example.net:2888:3888
ensemble:
  # This member's id. Default: the myid file in the data directory.
  # serverId: 1
  # How many ticks a follower may take to catch up with its leader, and how many a member may be silent. [initLimit, syncLimit]
  initLimitTicks: 10
  syncLimitTicks: 5
  # A member without data may have lost its disk, so it waits until the others elect a leader. If true, it votes once they have had
  # no leader for initLimitTicks, which can lose acknowledged writes. [db.autocreate]
  votesWithoutData: false
  # If true, members without data never found an empty ensemble. A host of "corral cluster" sets it by itself. [corral.founded]
  founded: false
  # Timeout for connecting to another member. [cnxTimeout]
  connectTimeoutMs: 5000
  # Heartbeat interval between Corral members; a member is dropped after 8 missed heartbeats. With -1, a silent leader is
  # replaced after a tenth of syncLimitTicks, but at least 1 s. With 0, it is replaced after syncLimitTicks, as in ZooKeeper.
  heartbeatMs: -1
  # How often the members compare their trees; 0 means never. A member whose tree differs from that of a quorum copies the
  # leader's tree. [corral.treeCheckIntervalMs]
  treeCheckIntervalMs: 600000
  # Bind the peer ports to all interfaces instead of the member's own address. [quorumListenOnAllIPs]
  listenOnAllAddresses: false
  # How often the member tries to resolve and bind its own address, once a second; 0 means no limit. [electionPortBindRetry]
  ownAddressAttemptsMax: 3
  # If false, a single listed member is an ensemble of one that others can join. [standaloneEnabled]
  standaloneEnabled: true
  # Allow membership changes by clients that may write /zookeeper/config. Must match on all members. [reconfigEnabled]
  reconfigEnabled: false
  # The hosts that may connect to the peer ports: addresses, names, the word members for all listed members, or '*' for all.
  peerAddresses: [members]
  # Use mutual TLS between members. [sslQuorum]
  tlsEnabled: false
  # Accept both TLS and plain peer connections, during a migration. [portUnification]
  portUnification: false
  # Require a peer's certificate to name a listed host. [ssl.quorum.hostnameVerification]
  hostnameVerification: true
  # The certificate for peer connections. Default: that of `tls` above. [ssl.quorum.*, as ssl.* there]
  tls:
    # certFile: /etc/corral/member.pem
    # keyFile: /etc/corral/member.key
    # password: secret
    # passwordFile: /etc/corral/key-password
    # caFile: /etc/corral/members-ca.pem
    # caPassword: secret
    # caPasswordFile: /etc/corral/ca-password
    # crlFile: /etc/corral/revoked-members.pem
    crlRequired: false
    clientAuth: need
    protocol: TLS
    enabledProtocols: []
    cipherSuites: []
  # A shared secret of at least 32 characters that authenticates members. Not supported by Apache members. [corral.ensembleSecretFile]
  # secretFile: /etc/corral/ensemble-secret
  # If false, members without the secret are also accepted, during a migration.
  # [corral.ensembleSecretRequired]
  secretRequired: true
  # Whether the leader serves clients. [leaderServes]
  leaderServes: true
  # ZooKeeper's number for the election algorithm. Only 3 is supported. [electionAlg]
  electionAlgorithm: 3
  # Whether this member is a participant, which votes, or an observer. Its line under members takes precedence. [peerType]
  # peerType: participant

containers:
  # How often to look for empty containers and expired TTL znodes (0: never), and the deletion rate limit.
  # [znode.container.checkIntervalMs, znode.container.maxPerMinute]
  checkIntervalMs: 60000
  deletedPerMinuteMax: 10000

# Log level: error, warn, info or debug. [corral.logLevel]
logLevel: info

# Allow ports that are open to the network without authentication, and tokens without TLS. `corral serve --insecure` and
# CORRAL_INSECURE=true say the same. [corral.insecure]
insecure: false
