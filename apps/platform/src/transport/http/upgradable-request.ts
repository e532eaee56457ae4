import { IncomingMessage } from 'node:http';

const ASKS_FOR_UPGRADE = Symbol('asksForUpgrade');
/** The link is the only route with a WebSocket. */
export const SOCKET_PATH = '/v1/link';

/**
 * A server with a listener for `upgrade` would give it every request that has the header, such as the offer of HTTP/2 that Java's client
 * makes by default. With this class, Node.js serves those as ordinary requests. Its option `shouldUpgradeCallback` needs version 22.21.
 */
export class UpgradableRequest extends IncomingMessage {
  declare [ASKS_FOR_UPGRADE]: boolean;

  get upgrade(): boolean {
    if (!this[ASKS_FOR_UPGRADE]) return false;
    const { headers, method, url } = this;
    return (
      method === 'CONNECT' ||
      (method === 'GET' && url === SOCKET_PATH && headers.upgrade?.toLowerCase() === 'websocket')
    );
  }

  set upgrade(isAsked: boolean) {
    this[ASKS_FOR_UPGRADE] = isAsked;
  }
}
