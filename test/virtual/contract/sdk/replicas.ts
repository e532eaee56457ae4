/** Connects services on simulated hosts, with an ordinary team's token. */
import { remoteApi } from '@corral/api';
import { PlatformClient } from '@corral/platform-client';
import { connect } from '@corral/sdk';
import type { Duplex } from 'node:stream';
import { TwoPlatforms } from '../support/two-platforms.js';

export const two = new TwoPlatforms();
const PROXY_SILENCE_MS = 25_500;

/** The balancer sends the first connections to the first platform. It then takes turns, and ends a connection that is silent. */
export async function start(way: 'balancer' | 'session' | 'urls', processName: string) {
  const { cluster } = two.stage;
  const host = cluster.host();
  const urls = two.platforms.map(({ url }) => url);
  const sockets: Duplex[] = [];
  const createConnection = () => {
    const socket = cluster.connect(urls[sockets.length < 6 ? 0 : sockets.length % 2]!, host);
    let cancel = host.clock.after(PROXY_SILENCE_MS, () => socket.destroy());
    sockets.push(socket);
    return socket.on('data', () => {
      cancel();
      cancel = host.clock.after(PROXY_SILENCE_MS, () => socket.destroy());
    });
  };
  const common = { token: 'team', acceptStale: true, timers: host.clock, random: host.random };
  const platform =
    way === 'balancer'
      ? new PlatformClient({ ...common, urls: ['http://corral:8181'], createConnection })
      : two.stage.platformClient({ ...common, urls }, host);
  const lines: string[] = [];
  const connection = way === 'session' ? { client: cluster.client({}, host) } : { api: remoteApi(platform, host) };
  const corral = await cluster.wait(
    connect({ ...connection, processName, shutdownTimeoutMs: 0, logger: (_level, message) => lines.push(message) }),
  );
  return { corral, host, lines, sockets };
}
