import { Registry } from '@corral/registry';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { createServer, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { type CliStage, VIAS } from '../cli/cli-stage.js';

interface Registered {
  readonly ID: string;
  readonly Name: string;
  readonly Port: number;
  readonly Check: { Status: string };
}

/** A fake of the parts of a Consul agent that a bridge calls. test/ecosystem/consul runs the bridge on a real agent. */
class FakeConsul {
  readonly services = new Map<string, Registered>();
  isDown = false;
  /** The fake adds these headers to every answer. */
  headers = {};
  #index = 0;
  readonly server = createServer((request, response) => {
    void this.#answer(request).then((value) =>
      response
        .writeHead(this.isDown ? 500 : 200, { 'X-Consul-Index': ++this.#index, ...this.headers })
        .end(JSON.stringify(value)),
    );
  });

  async #answer(request: IncomingMessage): Promise<unknown> {
    const [path, body] = [decodeURIComponent(request.url!), await text(request)];
    const name = path.split('/').at(-1)!;
    if (this.isDown) return 'No cluster leader';
    const all = [...this.services.values()].map((each) => ({ ...each, Service: each.Name }));
    if (path === '/v1/agent/services') return Object.fromEntries(all.map((each) => [each.ID, each]));
    if (path === '/v1/catalog/services') return Object.fromEntries(all.map(({ Name }) => [Name, []]));
    if (path.startsWith('/v1/health/service/')) {
      const Node = { Node: 'n1', Address: '127.0.0.1' };
      return all.filter(({ Name }) => Name === name).map((Service) => ({ Node, Service, Checks: [Service.Check] }));
    }
    const sent = JSON.parse(body || '{}') as Registered & { Status: string };
    if (name === 'register') this.services.set(sent.ID, sent);
    if (path.includes('/deregister/')) this.services.delete(name);
    if (path.includes('/update/')) this.services.get(name.replace('service:', ''))!.Check.Status = sent.Status;
    return {};
  }
}

export function bridgeSuite(stage: CliStage): void {
  describe.each(VIAS)('through the %s', (via) => {
    let consul: FakeConsul;
    let registry: Registry;
    let service: string;
    let closePort: () => void;
    const start = (flags = '--name b1') =>
      stage.start(via, `bridge consul 127.0.0.9:8500 --service ${service} --hold 1m ${flags}`, 'team');
    const inConsul = () => [...consul.services.values()].map(({ Check, Port }) => `${Port} ${Check.Status}`).sort();
    const inCorral = async () =>
      (await stage.result(registry.instances(service))).map(({ port, status }) => `${port} ${status}`).sort();
    const addToCorral = (fields = {}) =>
      stage.result(registry.registerStatic({ service, id: 'own', address: '127.0.0.1', port: 2, ...fields }));
    const addToConsul = (fields = {}, ID = 'web') =>
      consul.services.set(ID, { ID, Name: service, Port: 1, Check: { Status: 'passing' }, ...fields });
    const expectAfter = async (ms: number, corral: string[], agent: string[]): Promise<void> => {
      await stage.pass(ms);
      expect([await inCorral(), inConsul()]).toEqual([corral, agent]);
    };

    beforeEach(async () => {
      [consul, registry, service] = [new FakeConsul(), new Registry(stage.newClient()), stage.newName()];
      closePort = stage.cluster.serve(consul.server, { address: '127.0.0.9', port: 8500 });
      addToConsul();
      await addToCorral();
    });
    afterEach(() => closePort());

    it('mirrors both ways, copies no copy of another bridge, and removes only its own', async () => {
      const [one, other] = [start(), start('--name b2')];
      await expectAfter(4000, ['1 UP', '1 UP', '2 UP'], ['1 passing', '2 passing', '2 passing']);
      expect(await stage.stop(other)).toBe(0);
      addToConsul({ Port: 3, Check: { Status: 'critical' } });
      await addToCorral({ status: 'DRAINING' });
      await expectAfter(2000, ['2 DRAINING', '3 DOWN'], ['2 critical', '3 critical']);
      expect(await stage.stop(one)).toBe(0);
      await expectAfter(0, ['2 DRAINING'], ['3 critical']);
    });

    it('carries warnings, warning weights and tagged addresses in both directions', async () => {
      const TaggedAddresses = { wan: { Address: '127.0.9.9', Port: 443 } };
      const extras = (warningWeight: number) => JSON.stringify({ taggedAddresses: TaggedAddresses, warningWeight });
      const copy = async () => (await stage.result(registry.instances(service))).find(({ port }) => port === 1);
      addToConsul({ TaggedAddresses, Weights: { Passing: 9, Warning: 3 }, Check: { Status: 'warning' } });
      await addToCorral({ metadata: { 'consul-service': extras(4) } });
      start();
      await stage.pass(70_000);
      expect(await copy()).toMatchObject({ health: 'warning', weight: 9, metadata: { 'consul-service': extras(3) } });
      expect(consul.services.get(`b1@${service}@own`)).toMatchObject({ TaggedAddresses, Weights: { Warning: 4 } });
      addToConsul();
      await stage.pass(2000);
      expect(await copy()).toMatchObject({ health: 'unknown', status: 'UP' });
    });

    it("warns once while Consul's ACLs may hide instances from it", async () => {
      const bridge = start();
      await stage.pass(2000);
      expect(bridge.stderr).not.toMatch(/ACLs/);
      consul.headers = { 'X-Consul-Results-Filtered-By-ACLs': 'true', 'X-Consul-Default-ACL-Policy': 'deny' };
      await stage.pass(5000);
      expect(bridge.stderr.match(/ACLs hide services or nodes/g)).toHaveLength(1);
    });

    it('leaves alone what has the id of a copy', async () => {
      addToConsul({ Name: 'unselected', Port: 7 }, `b1@${service}@own`);
      await stage.result(registry.register({ service, id: 'web@n1@b1', address: '127.0.0.1', port: 8 }));
      const bridge = start();
      await expectAfter(3000, ['2 UP', '8 UP'], ['1 passing', '7 passing', '8 passing']);
      expect(bridge.stderr.match(/has this id/g)).toHaveLength(2);
    });

    it('keeps the copies of an unreachable side for the hold time', async () => {
      start();
      await stage.pass(2000);
      consul.isDown = true;
      await expectAfter(55_000, ['1 UP', '2 UP'], ['1 passing', '2 passing']);
      await expectAfter(10_000, ['2 UP'], ['1 passing', '2 passing']);
      consul.isDown = false;
      await stage.pass(2000);
      await stage.withoutEnsemble(async () => {
        await stage.pass(55_000);
        expect(inConsul()).toEqual(['1 passing', '2 passing']);
        await stage.pass(15_000);
        expect(inConsul()).toEqual(['1 passing']);
      });
      await expectAfter(20_000, ['1 UP', '2 UP'], ['1 passing', '2 passing']);
    });

    it('leaves copies that expire, and that its next run takes over', async () => {
      const bridge = start();
      await stage.pass(2000);
      stage.kill(bridge);
      await stage.becomes(inCorral, ['2 UP']);
      await stage.result(registry.deregisterStatic(service, 'own'));
      start();
      await expectAfter(2000, ['1 UP'], ['1 passing']);
    });

    it('ends at once if the agent does not answer', async () => {
      closePort();
      const bridge = start();
      expect(await stage.exitOf(bridge)).toBe(1);
      expect(bridge.stderr).toMatch(/failed to read from the Consul agent.*ECONNREFUSED/);
    });
  });
}
