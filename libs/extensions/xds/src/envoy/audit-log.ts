import { anyOf, type Message } from './messages.js';

/** An `AccessLog` with a line on standard error for each call that the RBAC filter of this name would deny in audit mode. */
export function auditLog(filter: string, details: string): Message {
  const line = `%START_TIME% audit: would deny caller=%DOWNSTREAM_PEER_URI_SAN% address=%DOWNSTREAM_DIRECT_REMOTE_ADDRESS%${details}\n`;
  const matcher = { filter, path: [{ key: 'shadow_engine_result' }], value: { stringMatch: { exact: 'denied' } } };
  return {
    name: 'envoy.access_loggers.stderr',
    filter: { metadataFilter: { matcher, matchIfKeyNotFound: { value: false } } },
    typedConfig: anyOf('envoy.extensions.access_loggers.stream.v3.StderrAccessLog', {
      logFormat: { textFormatSource: { inlineString: line } },
    }),
  };
}
