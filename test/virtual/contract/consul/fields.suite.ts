/** Every field of Consul's definitions of a service and of a check has an effect, or is named in a refusal or a warning. */
import { describe, expect, it } from '@jest/globals';
import { decode, encode, type SrvAnswer } from 'dns-packet';
import { createServer, type IncomingMessage } from 'node:http';
import { askDns } from '../support/ask-dns.js';
import { TwoPlatforms } from '../support/two-platforms.js';
import { CONSUL_ON, ConsulCaller } from './consul-caller.js';
import { CHECK_FIELDS, SERVICE_FIELDS } from './consul-definitions.js';

const ADDRESS = '127.0.0.2';
const HTTP = { HTTP: `http://${ADDRESS}/health`, Interval: '1s' };
const TTL = { TTL: '1h' };

/** `agent/service/ID` shows these fields as they were sent. */
const SHOWN = {
  ID: 'web',
  Tags: ['a', 'b=1,2'],
  Address: ADDRESS,
  Port: 81,
  Meta: { team: 'blue' },
  Weights: { Passing: 10, Warning: 3 },
  TaggedAddresses: {
    grpc: { Address: 'grpc://127.0.0.2:9000', Port: 9000 },
    lan_ipv4: { Address: '127.0.0.3', Port: 1 },
  },
  EnableTagOverride: true,
  Locality: { Region: 'eu', Zone: 'eu-1' },
};
const REFUSED_OF_SERVICE = {
  Kind: 'connect-proxy',
  Connect: { Native: true },
  SocketPath: '/run/web.sock',
};
const REFUSED_OF_CHECK = {
  Args: ['true'],
  ScriptArgs: ['true'],
  DockerContainerID: 'abc',
  Body: '{}',
  H2PING: 'localhost:80',
  UDP: 'localhost:80',
  OSService: 'web',
  AliasNode: 'other',
  AliasService: 'other',
};
/** Release 0.2.0 accepted these, although Corral cannot honour them. */
const IGNORED_OF_SERVICE = {
  Proxy: { Expose: { Checks: true } },
  Namespace: 'team',
  Partition: 7,
  TaggedAddresses: { wan: { Address: 'x'.repeat(5000) } },
  Locality: 'eu',
};
const IGNORED_OF_CHECK = {
  TCPUseTLS: true,
  ProxyHTTP: 'http://localhost/',
  ProxyGRPC: 'localhost:80',
  Token: 'secret-of-check',
  FailuresBeforeWarning: 3,
  OutputMaxSize: -1,
  TLSServerName: 'a\nb',
  ID: 7,
  Intervall: '1s',
};
/** Consul ignores these too: the first two without a check of a refused kind, and the others within a service's registration. */
const WITHOUT_EFFECT = {
  check: { Shell: '/bin/sh', H2PingUseTLS: true, ServiceID: 'other' },
  service: { Token: 'root' },
};

describe("a field of Consul's definitions", () => {
  const two = new TwoPlatforms({ ...CONSUL_ON, CORRAL_PLATFORM_DNS_ENABLED: 'true' });
  const caller = new ConsulCaller(two, { from: ADDRESS });
  const checks = () => caller.json('health/checks/shop-web');
  const storedCheck = async (): Promise<unknown> =>
    (await two.apis[0].get(`/v1/registry/services/shop-web/instances/web@${ADDRESS}`)).body.checks[0];

  /** Registers a check of a server, and returns its status after each of the times. If `answer` returns 0, the server never responds. */
  async function statuses(check: object, answer: (request: IncomingMessage) => number, ...timesMs: number[]) {
    const server = createServer((request, response) => {
      const status = answer(request);
      if (status !== 0) response.writeHead(status, { location: '/health/' }).end();
    });
    const close = two.stage.cluster.serve(server, { address: ADDRESS, port: 80 });
    await caller.put('agent/service/deregister/web');
    await two.stage.sleep(1000);
    expect(await caller.register({ Check: { ...HTTP, ...check } })).toBe(200);
    const seen = [];
    for (const ms of timesMs.length === 0 ? [2500] : timesMs) {
      await two.stage.sleep(ms);
      seen.push((await caller.health())[0]?.split(' ')[1] ?? 'gone');
    }
    close();
    return seen.join(' ');
  }
  const passesIf = (isRight: (request: IncomingMessage) => boolean) => (request: IncomingMessage) =>
    isRight(request) ? 200 : 400;
  const inTurn =
    (...answers: number[]) =>
    (): number =>
      answers.length > 1 ? answers.shift()! : answers[0]!;

  /** Each key names the fields whose effect its test shows. */
  const HONOURED: Record<string, () => Promise<void>> = {
    'CheckID Name Notes Status Checks Check': async () => {
      const own = { CheckID: 'own', Name: 'Own', Notes: 'note', Status: 'warning' };
      await caller.register({ Check: { ...TTL, ...own }, Checks: [TTL] });
      expect(await checks()).toMatchObject([{ ...own, ServiceName: 'shop-web' }, { CheckID: 'service:web:2' }]);
    },
    'TTL OutputMaxSize': async () => {
      await caller.register({ Check: { TTL: '5s', OutputMaxSize: 4 } });
      await caller.put('agent/check/warn/service:web?note=overloaded');
      expect(await checks()).toMatchObject([{ Status: 'warning', Output: 'over' }]);
      await two.stage.sleep(5500);
      expect(await checks()).toMatchObject([{ Status: 'critical' }]);
    },
    'ID OutputMaxSize': async () => {
      await caller.register({ Check: { ...TTL, ID: 'own', OutputMaxSize: 131_072 } });
      await caller.put('agent/check/warn/own?note=overloaded');
      expect(await checks()).toMatchObject([{ CheckID: 'own', Status: 'warning', Output: 'overloaded' }]);
      // A program that was written against release 0.2.0 reports to the default id, and may give several checks the same ID.
      expect(await caller.register({ ID: 'web-2', Check: { ...TTL, ID: 'own' } })).toBe(200);
      await caller.put('agent/service/deregister/web-2');
      await caller.put('agent/check/pass/service:web');
      expect(await checks()).toMatchObject([{ CheckID: 'own', Status: 'passing' }]);
      await caller.put('agent/check/deregister/own');
      expect(await checks()).toEqual([]);
    },
    HTTP: async () => {
      const isLocal = passesIf(({ headers, url }) => `${headers.host}${url}` === 'localhost/up?a');
      expect(await statuses({ HTTP: 'http://localhost/up?a' }, isLocal)).toBe('passing');
    },
    Method: async () => {
      for (const Method of ['HEAD', 'POST'])
        expect(
          await statuses(
            { Method },
            passesIf(({ method }) => method === Method),
          ),
        ).toBe('passing');
    },
    Header: async () => {
      const isSent = passesIf(({ headers }) => headers['x-probe'] === 'a, b' && headers.host === 'shop.invalid');
      expect(await statuses({ Header: { 'X-Probe': ['a', 'b'], Host: ['shop.invalid'] } }, isSent)).toBe('passing');
    },
    DisableRedirects: async () => {
      const redirects = ({ url }: IncomingMessage): number => (url === '/health/' ? 200 : 301);
      expect(await statuses({}, redirects)).toBe('passing');
      expect(await statuses({ DisableRedirects: true }, redirects)).toBe('critical');
    },
    TCP: async () => {
      expect(await statuses({ HTTP: '', TCP: 'localhost:80' }, () => 500)).toBe('passing');
      expect(await statuses({ HTTP: '', TCP: 'localhost:81' }, () => 200)).toBe('critical');
    },
    Interval: async () => {
      expect(await statuses({ Interval: '20s' }, inTurn(200, 500), 19_000, 3000)).toBe('passing critical');
    },
    Timeout: async () => {
      expect(await statuses({ Timeout: '5s' }, inTurn(200, 0), 5900, 1200)).toBe('passing critical');
    },
    'FailuresBeforeWarning FailuresBeforeCritical SuccessBeforePassing': async () => {
      const check = { Interval: '10s', FailuresBeforeWarning: 2, FailuresBeforeCritical: 3, SuccessBeforePassing: 2 };
      expect(await statuses(check, inTurn(200, 500, 500, 500, 200), 15_000, 10_000, 10_000, 10_000, 10_000)).toBe(
        'passing warning critical critical passing',
      );
    },
    DeregisterCriticalServiceAfter: async () => {
      expect(await statuses({ DeregisterCriticalServiceAfter: '1m' }, () => 500, 55_000, 20_000)).toBe('critical gone');
    },
    // The simulation has neither TLS nor gRPC checks, so the differential test runs such checks, and this one shows what probes are told.
    'GRPC GRPCUseTLS TLSServerName TLSSkipVerify': async () => {
      const check = { GRPC: 'localhost:81/shop', GRPCUseTLS: true, TLSServerName: 'shop.invalid', TLSSkipVerify: true };
      await caller.register({ Check: { ...check, Interval: '1s' } });
      const expected = { kind: 'grpc', port: 81, serviceName: 'shop', tls: true, tlsServerName: 'shop.invalid' };
      expect(await storedCheck()).toMatchObject(expected);
    },
  };

  it('has a test here', () => {
    const honoured = Object.keys(HONOURED).flatMap((names) => names.split(' '));
    const ofService = [
      ...honoured,
      ...Object.keys({ ...SHOWN, ...REFUSED_OF_SERVICE, ...IGNORED_OF_SERVICE, ...WITHOUT_EFFECT.service }),
    ];
    const ofCheck = [
      ...honoured,
      ...Object.keys({ ...REFUSED_OF_CHECK, ...IGNORED_OF_CHECK, ...WITHOUT_EFFECT.check }),
    ];
    expect(SERVICE_FIELDS.filter((name) => !ofService.includes(name))).toEqual([]);
    expect(CHECK_FIELDS.filter((name) => !ofCheck.includes(name))).toEqual([]);
  });

  it.each(Object.keys(HONOURED))('is honoured: %s', (names) => HONOURED[names]!());

  it('comes back as it was sent', async () => {
    const blank = { Proxy: { Mode: '', MeshGateway: {} }, Connect: {}, Namespace: 'default' };
    const ignored = { ...WITHOUT_EFFECT.service, Check: { ...TTL, ...WITHOUT_EFFECT.check } };
    expect(await caller.register({ ...SHOWN, ...blank, ...ignored })).toBe(200);
    await caller.put('agent/service/maintenance/web?enable=true');
    expect(await caller.json('agent/service/web')).toMatchObject(SHOWN);
    expect(await caller.json('health/service/shop-web')).toMatchObject([{ Service: SHOWN }]);
    expect(await caller.json('catalog/service/shop-web')).toMatchObject([
      { ServiceTaggedAddresses: SHOWN.TaggedAddresses, ServiceEnableTagOverride: true },
    ]);
  });

  it('is refused by its name if Corral cannot honour it', async () => {
    const misuses = {
      Method: 'DELETE',
      Header: { 'Content-Length': ['5'] },
    };
    const refusals = [
      ...Object.entries(REFUSED_OF_SERVICE).map(([name, value]) => [name, { [name]: value }] as const),
      ...[...Object.entries({ ...REFUSED_OF_CHECK, ...misuses }), ['Header', { A: ['b\r\nC: d'] }] as const].map(
        ([name, value]) => [name, { Check: { ...HTTP, [name]: value } }] as const,
      ),
    ];
    for (const [name, fields] of refusals) {
      const { status, text } = await caller.put('agent/service/register', { Name: 'shop-web', ...fields });
      expect([name, [400, 501].includes(status), text]).toEqual([name, true, expect.stringContaining(name)]);
    }
    expect(await caller.json('catalog/services')).toEqual({});
  });

  it('is named in one warning if release 263d0b71 accepted it, and Corral cannot honour it', async () => {
    const Checks = [
      { ...HTTP, ...IGNORED_OF_CHECK },
      { ...TTL, Interval: 'often' },
    ];
    for (let count = 0; count < 3; count++) expect(await caller.register({ ...IGNORED_OF_SERVICE, Checks })).toBe(200);
    const single = { Name: 'single', ServiceID: 'web', ...TTL, Nots: 'note' };
    expect((await caller.put('agent/check/register', single)).status).toBe(200);
    expect(await checks()).toHaveLength(3);
    const { output } = two.platforms[0];
    const warnings = output.split('\n').filter((line) => line.includes('ignored field'));
    const names = [...Object.keys({ ...IGNORED_OF_SERVICE, ...IGNORED_OF_CHECK }), 'Interval', 'Nots'];
    expect(warnings.map((line) => /field\W+(\w+)\W+reason/.exec(line)?.[1]).sort()).toEqual(names.sort());
    for (const line of warnings) expect(line).toContain('shop-web');
    expect(output).not.toContain('secret-of-check');
  });

  it("counts in Consul's DNS: the warning weight, and the address of the other family", async () => {
    const TaggedAddresses = { lan_ipv6: { Address: '::1', Port: 80 } };
    for (const [Port, Status, Warning] of [
      [1, 'passing', 1],
      [2, 'warning', 1],
      [3, 'warning', 0],
    ] as const)
      await caller.register({
        ID: `${Port}`,
        Port,
        TaggedAddresses,
        Weights: { Passing: 10, Warning },
        Check: { ...TTL, Status },
      });
    await two.stage.sleep(1000);
    const name = 'shop-web.service.consul';
    const query = encode({ type: 'query', id: 1, questions: [{ name, type: 'SRV' }] });
    const answers = decode((await two.platforms[1].askDns(query))!).answers as SrvAnswer[];
    const weights = Object.fromEntries(answers.map(({ data }) => [data.port, data.weight]));
    expect(weights).toEqual({ 1: 2560, 2: 256, 3: 0 });
    expect((await askDns(two.platforms[1], name, 'AAAA')).answers).toEqual([`${name} AAAA ::1`]);
  });
});
