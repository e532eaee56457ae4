/** These are the fields of `ServiceDefinition` in Consul 1.14.11, and those that its newer Go client adds. */
export const SERVICE_FIELDS = `Kind ID Name Tags Address TaggedAddresses Meta Port SocketPath Check Checks Weights Token
  EnableTagOverride Proxy Connect Namespace Partition Locality`.split(/\s+/);

/** These are the fields of `CheckType` in Consul 1.14.11, the aliases that it reads, and those that its newer Go client adds. */
export const CHECK_FIELDS =
  `CheckID Name Status Notes ScriptArgs HTTP H2PING H2PingUseTLS Header Method Body DisableRedirects
  TCP UDP Interval AliasNode AliasService DockerContainerID Shell GRPC GRPCUseTLS OSService TLSServerName TLSSkipVerify Timeout
  TTL SuccessBeforePassing FailuresBeforeWarning FailuresBeforeCritical ProxyHTTP ProxyGRPC DeregisterCriticalServiceAfter
  OutputMaxSize Args ServiceID TCPUseTLS`.split(/\s+/);
