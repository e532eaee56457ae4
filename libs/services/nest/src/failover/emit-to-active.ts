import { messageOf } from '@corral/primitives';
import { MISDIRECTED } from '@corral/registry/internal';
import type { InstanceLink } from '../clients/instance-link.js';
import type { Exchange } from '../clients/service-caller.js';
import { statusOfRpcError } from '../microservices/rpc-errors.js';
import type { ReadPacket, WritePacket } from '../microservices/types.js';
import { log } from '../nest-logging.js';

/** A replica that is not active refuses at once. After this time, the handler is at work, or the server sends no receipts. */
const RECEIPT_MS_MAX = 5000;

/**
 * Resolves when the event is sent, because nobody waits for the handler of an event. The call goes on in the background until the receipt
 * comes, so that a refused event is repeated as a message would be.
 */
export function emitToActive(
  packet: ReadPacket,
  call: (exchange: Exchange<InstanceLink, void>) => Promise<void>,
): Promise<void> {
  return new Promise((resolve, reject) => {
    let isRefused = false;
    const exchange: Exchange<InstanceLink, void> = async (link) => {
      let onReceipt: (receipt: WritePacket) => void = () => undefined;
      const receipt = new Promise<WritePacket>((received) => (onReceipt = received));
      const forget = await link.eventWithReceipt(packet, onReceipt);
      isRefused = false;
      resolve();
      const timer = setTimeout(onReceipt, RECEIPT_MS_MAX, {}).unref();
      const err: unknown = (await receipt).err;
      clearTimeout(timer);
      forget();
      isRefused = statusOfRpcError(err) === MISDIRECTED;
      return { value: undefined, status: isRefused ? MISDIRECTED : 200 };
    };
    const end = (error = new Error('the active has kept refusing it')): void => {
      if (isRefused) log('error', 'no active has taken an event', { pattern: packet.pattern, error: messageOf(error) });
      reject(error);
    };
    call(exchange).then(() => isRefused && end(), end);
  });
}
