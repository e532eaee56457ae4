import { Client, type ClientDuplexStream, credentials, Metadata } from '@grpc/grpc-js';
import { loadSync, type MethodDefinition, type ServiceDefinition } from '@grpc/proto-loader';
import { PROTO_ROOT } from '../../../contract/support/grpc-client.js';
import { MemoryChannel } from '../../../contract/support/memory-channel.js';
import { TEAM } from '../../world/plan.js';
import { PROFILE } from '../../world/release.js';
import { NAMESPACE } from '../servers.js';
import type { RawProtocol, Received, Verdict } from './raw.js';
import type { ConnectedStart } from './start.js';

interface EffectiveConfig {
  readonly revision: string;
  readonly valuesJson: string;
}

const definitions = loadSync('corral/config/v1/config.proto', { includeDirs: [PROTO_ROOT], defaults: true });
const service = definitions['corral.config.v1.Config'] as ServiceDefinition;
const { path, requestSerialize, responseDeserialize } = service['Subscribe'] as MethodDefinition<
  object,
  EffectiveConfig
>;

/** `Subscribe`: configurations and acknowledgements on one stream. */
export class GrpcProtocol implements RawProtocol {
  readonly #start: ConnectedStart;
  #stream: ClientDuplexStream<object, EffectiveConfig> | undefined;
  #ended: Promise<void> = Promise.resolve();

  constructor(start: ConnectedStart) {
    this.#start = start;
  }

  follow(url: string, revision: string | undefined, receive: (config: Received) => void): Promise<void> {
    const { host, process, world } = this.#start;
    const { application, hasProfile, incarnation, labels, name } = process;
    const target = { namespace: NAMESPACE, application, instance: name, labels, profiles: hasProfile ? [PROFILE] : [] };
    const address = world.cluster.platforms.find((platform) => platform.url === url)!.grpcAddress;
    const channelOverride = new MemoryChannel(address, () => world.cluster.connect(`http://${address}`, host));
    const client = new Client(address, credentials.createInsecure(), { channelOverride });
    const metadata = new Metadata();
    metadata.set('authorization', `Bearer ${TEAM}`);
    const stream = (this.#stream = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, metadata));
    stream.write({ target, revision, incarnation });
    stream.on('data', (config: EffectiveConfig) =>
      receive({ revision: config.revision, values: JSON.parse(config.valuesJson) as Received['values'] }),
    );
    return (this.#ended = new Promise((resolve) => {
      stream.on('error', () => undefined);
      stream.on('status', () => {
        this.#stream = undefined;
        client.close();
        resolve();
      });
    }));
  }

  /** A verdict that is lost with its stream is repeated: every new stream begins with a configuration. */
  async acknowledge(_url: string, applied: Verdict): Promise<void> {
    this.#stream?.write({ applied });
  }

  leave(): Promise<void> {
    this.#stream?.end();
    return this.#ended;
  }
}
