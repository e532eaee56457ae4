import { connect } from 'node:net';
import type { Probe, TcpTarget } from './probe.js';

/** Healthy when the port accepts a connection. */
export const tcpProbe =
  ({ host = '127.0.0.1', port, lookup, untilAccepted }: TcpTarget): Probe =>
  (signal) =>
    new Promise<void>((resolve, reject) => {
      const socket = connect({ host, port, signal, ...(lookup && { lookup }) });
      if (untilAccepted === true) socket.end().resume();
      socket.once(untilAccepted === true ? 'end' : 'connect', () => {
        resolve();
        socket.destroy();
      });
      // Stays after the answer: an error without a listener would end the process.
      socket.on('error', reject);
    });
