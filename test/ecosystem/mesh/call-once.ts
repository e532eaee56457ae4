import { type ChannelCredentials, Client, credentials } from '@grpc/grpc-js';

const asIs = (bytes: Buffer): Buffer => bytes;

/** Calls a service through Envoy; resolves with the answer or the error. */
export async function callOnce(
  envoy: string,
  service: string,
  channel: ChannelCredentials = credentials.createInsecure(),
): Promise<string> {
  const client = new Client(envoy, channel, { 'grpc.default_authority': service });
  try {
    return await new Promise<string>((resolve) => {
      const deadline = Date.now() + 5_000;
      client.makeUnaryRequest('/test.Pricing/Get', asIs, asIs, Buffer.alloc(0), { deadline }, (error, answer) => {
        resolve(error === null ? String(answer) : error.message);
      });
    });
  } finally {
    client.close();
  }
}
