import { placeOf } from '@corral/coordinator';
import { connect } from 'node:http2';
import { lookUpFirst } from '../../host/look-up.js';
import type { StrangerAccess } from '../facts.js';
import { ANY_CERTIFICATE } from './peer-certificate.js';

const ANSWER_MS_MAX = 3_000;
const METHOD = '/corral.registry.v1.Registry/List';
/** A `ListRequest` for the service "doctor": a frame of gRPC, with field 1 in it. */
const MESSAGE = Buffer.from([0, 0, 0, 0, 8, 0x0a, 6, ...Buffer.from('doctor')]);
const UNAUTHENTICATED = 16;

/** Asks a platform for instances over gRPC, without a token. `undefined`: nothing there speaks gRPC. */
export async function askGrpc(host: string, port: number, hasTls: boolean): Promise<StrangerAccess | undefined> {
  const lookup = await lookUpFirst(host);
  return new Promise((resolve) => {
    const session = connect(`${hasTls ? 'https' : 'http'}://${placeOf(host, port)}`, { ...ANY_CERTIFICATE, lookup });
    const end = (access?: StrangerAccess): void => {
      session.destroy();
      resolve(access);
    };
    session.setTimeout(ANSWER_MS_MAX, () => end());
    session.on('error', () => end());
    session.once('close', () => end());
    const call = session.request({
      ':method': 'POST',
      ':path': METHOD,
      'content-type': 'application/grpc',
      te: 'trailers',
    });
    const read = (headers: Readonly<Record<string, unknown>>): void => {
      const status = headers['grpc-status'];
      if (status !== undefined) end(Number(status) === UNAUTHENTICATED ? 'rejected' : 'served');
    };
    call.on('error', () => end());
    call.once('response', read);
    call.once('trailers', read);
    call.resume();
    call.end(MESSAGE);
  });
}
