import type { Duplex } from 'node:stream';

const UPGRADE = /^Upgrade: websocket\r\n/m;

/** Makes a client's connection drop the header `Upgrade`, as nginx does by default. A link on it then stays a long poll. */
export function withoutUpgrades<Connection extends Duplex>(connection: Connection): Connection {
  const write = connection._write.bind(connection);
  connection._write = (chunk: Buffer, encoding, done) => {
    const text = chunk.toString('latin1');
    write(text.startsWith('GET /v1/link ') ? Buffer.from(text.replace(UPGRADE, ''), 'latin1') : chunk, encoding, done);
  };
  return connection;
}
