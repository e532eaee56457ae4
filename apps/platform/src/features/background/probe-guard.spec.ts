import { type Probe, type ProbeTarget, withProbeDeadline } from '@corral/registry/internal';
import { HostClock } from '@corral/timing';
import { describe, expect, it, jest } from '@jest/globals';
import dns from 'node:dns';
import { PlatformSettings } from '../../core/settings/platform-settings.js';
import { ProbeGuard } from './probe-guard.js';

const reaching: Probe = async () => undefined;

function guardWith(settings: Partial<PlatformSettings>): ProbeGuard {
  return new ProbeGuard(Object.assign(new PlatformSettings(), settings), HostClock.system);
}

function check(guard: ProbeGuard, address: string, port = 80): Promise<void> {
  const { signal } = new AbortController();
  const instance = { service: 'web', id: 'a', address, port } as ProbeTarget['instance'];
  return guard.guard({ http: reaching, tcp: reaching }).tcp({ instance, check: { kind: 'tcp' }, signal });
}

describe('active checks', () => {
  it('reach neither link-local addresses nor, from a platform on the network, loopback', async () => {
    const [local, open] = [guardWith({}), guardWith({ httpAddress: '0.0.0.0' })];
    for (const address of ['169.254.1.1', '::ffff:169.254.1.1', 'fe80::1%eth0']) {
      await expect(check(local, address)).rejects.toThrow('checks may not reach');
    }
    for (const address of ['127.0.0.9', '::1', '0.0.0.0', '::ffff:127.0.0.1']) {
      await expect(check(open, address)).rejects.toThrow('checks may not reach');
    }
    await expect(check(local, '127.0.0.9')).resolves.toBeUndefined();
  });

  it('reach what the configuration allows', async () => {
    const guard = guardWith({ checksDeniedNetworks: ['127.0.0.0/8'], checksAllowedNetworks: ['127.1.0.0/16'] });
    await expect(check(guard, '127.0.0.1')).rejects.toThrow('platform.registry.checks.allowedNetworks');
    await expect(check(guard, '127.1.0.1')).resolves.toBeUndefined();
  });

  it('resolve names before they decide', async () => {
    const guard = guardWith({ checksDeniedNetworks: ['127.0.0.0/8', '::1'] });
    const resolving: Probe = ({ instance, lookup }) =>
      new Promise((resolve, reject) => {
        lookup!(instance.address, {}, (error) => (error === null ? resolve() : reject(error)));
      });
    const instance = { service: 'web', id: 'a', address: 'localhost', port: 80 } as ProbeTarget['instance'];
    const target = { instance, check: { kind: 'tcp' }, signal: new AbortController().signal } as const;
    await expect(guard.guard({ http: reaching, tcp: resolving }).tcp(target)).rejects.toThrow('checks may not reach');
  });

  it('use the last known address while lookups are slow, and judge it by the same rules', async () => {
    jest.useFakeTimers();
    let address = '127.0.0.2';
    const slow = (_: string, __: unknown, done: (error: null, found: unknown) => void): unknown =>
      setTimeout(() => done(null, [{ address, family: 4 }]), 5000);
    const lookup = jest.spyOn(dns, 'lookup').mockImplementation(slow as never);
    const guard = guardWith({ checksDeniedNetworks: ['127.0.0.3'] });
    guard.addOwnPort(8181);
    const answerWithin = (ms: number, port = 80): string => {
      let answer = 'none';
      guard.lookupFor('web.test', port)(
        'web.test',
        {},
        (error, found) => (answer = error?.message ?? (found as string)),
      );
      jest.advanceTimersByTime(ms);
      return answer;
    };
    try {
      expect([answerWithin(5000), answerWithin(250)]).toEqual(['127.0.0.2', '127.0.0.2']);
      expect(answerWithin(250, 8181)).toMatch('own port 8181');
      address = '127.0.0.3';
      jest.advanceTimersByTime(5000);
      expect(answerWithin(250)).toMatch('checks may not reach 127.0.0.3');
    } finally {
      lookup.mockRestore();
      jest.useRealTimers();
    }
  });

  it.each([
    ['answered', null],
    ['silent', new Error('EAI_AGAIN')],
  ])('wait for the first lookup of a name before they find its host %s', async (outcome, failure) => {
    jest.useFakeTimers();
    const slow = (_: string, __: unknown, done: (error: Error | null, found: unknown) => void): unknown =>
      setTimeout(() => done(failure, [{ address: '127.0.0.2', family: 4 }]), 15_000);
    const lookup = jest.spyOn(dns, 'lookup').mockImplementation(slow as never);
    const resolving: Probe = ({ instance, lookup }) =>
      new Promise((resolve, reject) => lookup!(instance.address, {}, (error) => (error ? reject(error) : resolve())));
    const { tcp } = guardWith({}).guard({ http: resolving, tcp: resolving });
    const instance = { service: 'web', id: 'a', address: 'web.test', port: 80 } as ProbeTarget['instance'];
    try {
      const probed = withProbeDeadline({ timeoutMs: 2000 }, (limit) =>
        tcp({ instance, check: { kind: 'tcp' }, ...limit }),
      );
      const found = probed.then(
        () => 'answered',
        () => 'silent',
      );
      await jest.advanceTimersByTimeAsync(17_000);
      expect(await found).toBe(outcome);
    } finally {
      lookup.mockRestore();
      jest.useRealTimers();
    }
  });

  it('apply the same rules to the port of a redirect', async () => {
    const guard = guardWith({});
    guard.addOwnPort(8181);
    const redirected: Probe = async ({ lookupFor }) => void lookupFor!(8181);
    const instance = { service: 'web', id: 'a', address: '127.0.0.1', port: 80 } as ProbeTarget['instance'];
    const target = { instance, check: { kind: 'http' }, signal: new AbortController().signal } as const;
    await expect(guard.guard({ http: redirected, tcp: reaching }).http(target)).rejects.toThrow('own port 8181');
  });

  it('cannot be used by one service to scan a network', async () => {
    const guard = guardWith({});
    const scan = Array.from({ length: 10_500 }, (_, port) => check(guard, '127.0.0.3', port + 1));
    const denied = (await Promise.allSettled(scan)).filter(({ status }) => status === 'rejected');
    expect(denied.length).toBeGreaterThan(100);
    await expect(check(guard, '127.0.0.3', 1)).resolves.toBeUndefined();
  });

  it('never reach the ports of the platform itself, and no target too often', async () => {
    const guard = guardWith({});
    guard.addOwnPort(8181);
    await expect(check(guard, '127.0.0.1', 8181)).rejects.toThrow("the platform's own port");
    const checks = await Promise.allSettled(Array.from({ length: 50 }, () => check(guard, '127.0.0.2')));
    expect(checks.filter(({ status }) => status === 'rejected').length).toBeGreaterThan(20);
  });
});
