export type { EventOf, Method, PathWith, RequestInput, ResponseOf, Schemas } from './api-types.js';
export {
  InvalidPlatformOptionError,
  PlatformError,
  PlatformProblemError,
  PlatformTooOldError,
  PlatformUnreachableError,
  UnknownOutcomeError,
} from './errors.js';
export type { PlatformClientOptions } from './options.js';
export { PlatformClient, type RequestOptions } from './platform-client.js';
export type { PlatformSocket, SocketEnding, SocketListener } from './platform-socket.js';
export type { PlatformSockets } from './platform-sockets.js';
export type { PlatformTimers } from './timers.js';
export { tokenFromFile } from './token-from-file.js';
export { NoAnswerError } from './transport.js';
