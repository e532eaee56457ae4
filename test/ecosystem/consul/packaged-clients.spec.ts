/** The clients of Consul that can be installed without compiling them. `clients.spec.ts` adds the others. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { isDeepStrictEqual } from 'node:util';
import { describeWith, needsCorral } from '../../harness/requirements.js';
import { until } from '../../harness/until.js';
import { CorralCluster, TOKEN } from './corral-cluster.js';
import { ask, type Kind, Programs, type Service } from './programs.js';
import { needsPackagedClients, PACKAGED_CONSUL } from './tools.js';

const KINDS: readonly Kind[] = ['python', 'node'];

describeWith("Consul's packaged clients on Corral", [needsPackagedClients, needsCorral], () => {
  let corral: CorralCluster;
  let programs: Programs;
  let traefik: number;
  const services: Service[] = [];
  let stock = 0;
  const cli = (line: string): Promise<string> => programs.cli(corral.address, line, PACKAGED_CONSUL);

  beforeAll(async () => {
    [programs, corral] = [new Programs(KINDS), new CorralCluster()];
    await corral.start();
    await corral.publish('hello');
    traefik = await programs.traefik(corral.address);
    for (const kind of KINDS) services.push(await programs.service(kind, corral.address, `${TOKEN}@${kind}`));
  });

  afterAll(async () => {
    await programs.stop();
    await corral.stop();
  });

  /** Publishes a release and registers an instance, and waits until every client shows both. */
  async function changeEverything(greeting: string): Promise<void> {
    await corral.publish(greeting);
    stock += 1;
    await cli(`services register -name=shop-stock -id=stock-${stock} -port=${8000 + stock}`);
    for (const { name, port } of services) {
      await until(
        `${name} behind Traefik has the release and the instance`,
        () => ask(traefik, name),
        (seen) => isDeepStrictEqual(seen, { port, greeting, stock }),
      );
    }
    expect(await cli('kv get config/shop/greeting')).toBe(greeting);
    expect((await cli('catalog services')).split('\n')).toEqual(['shop-node', 'shop-python', 'shop-stock']);
  }

  it('register, discover and reload', () => changeEverything('first'));

  it('go on after a platform is killed', async () => {
    await corral.killPlatform();
    await changeEverything('second');
  });
});
