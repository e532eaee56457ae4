/** TLS between foreign clients and both servers. The clients show no certificate, so they have the same identity as without TLS. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ConnectionOptions } from 'node:tls';
import { Authority } from '../../../../system/apache/client/certificates.js';
import { buildDirectory } from './tools.js';

/** The TLS files of one run, and the settings that point servers and clients to them. */
export class ClientTls {
  readonly #directory = buildDirectory('client-tls');
  /** The TLS options for clients in Node. */
  readonly options: ConnectionOptions;
  readonly caFile: string;
  readonly #serverFile: string;

  constructor() {
    const authority = new Authority(join(this.#directory, 'ca'));
    const server = authority.issue('IP:127.0.0.1,DNS:localhost');
    this.options = { ca: authority.cert };
    this.caFile = this.#write('ca.pem', authority.cert);
    this.#serverFile = this.#write('server.pem', server.key + server.cert);
  }

  /** Lines of `zoo.cfg`: the client port takes TLS beside plain connections, which the harness uses. */
  get serverSettings(): Readonly<Record<string, string>> {
    return {
      'client.portUnification': 'true',
      serverCnxnFactory: 'org.apache.zookeeper.server.NettyServerCnxnFactory',
      'ssl.keyStore.location': this.#serverFile,
      'ssl.trustStore.location': this.caFile,
      'ssl.clientAuth': 'none',
    };
  }

  /** Arguments of `java` that make ZooKeeper's client connect by TLS. */
  get javaArguments(): readonly string[] {
    const properties = {
      'client.secure': 'true',
      clientCnxnSocket: 'org.apache.zookeeper.ClientCnxnSocketNetty',
      'ssl.trustStore.location': this.caFile,
    };
    return Object.entries(properties).map(([key, value]) => `-Dzookeeper.${key}=${value}`);
  }

  #write(name: string, text: string): string {
    const file = join(this.#directory, name);
    writeFileSync(file, text, { mode: 0o600 });
    return file;
  }
}
