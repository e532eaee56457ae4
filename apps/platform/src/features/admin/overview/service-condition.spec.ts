import { describe, expect, it } from '@jest/globals';
import { conditionOf, DepartureTally } from './fleet.service.js';

const NOW_MS = 1_000_000;
const up = { status: 'UP', weight: 1, registeredAtMs: 0, metadata: {} };
const condition = (instances: object[], more = {}) => {
  const found = conditionOf({ service: 'web', instances, changedAtMs: 0, ...more } as never, NOW_MS);
  return found && `${found.state}: ${found.text}`;
};

describe('the condition of a service', () => {
  const notReady = { ...up, status: 'DOWN', ownStatus: 'DOWN', metadata: { 'corral-reason': 'answered 503' } };

  it('is none while its instances serve, drain or start', () => {
    const starting = { ...notReady, registeredAtMs: NOW_MS - 1000 };
    expect(condition([up, { ...up, status: 'DRAINING' }, starting])).toBeUndefined();
  });

  it('carries the reason of an instance that says it is not ready', () => {
    expect(condition([up, notReady])).toBe('degraded: 1 not ready (answered 503)');
  });

  it('is unserved if the only healthy instance has no weight', () => {
    const instances = [
      { ...up, weight: 0 },
      { ...up, status: 'DRAINING' },
    ];
    expect(condition(instances)).toBe('unserved: no healthy instance has a weight');
  });

  it('is a problem if all consumers are drained, but not if they stop', () => {
    const drained = { ...up, status: 'DRAINING' };
    const consumers = { service: 'web@consumers' };
    expect(condition([drained], consumers)).toBe('degraded: all are drained, so their messages may wait');
    expect(condition([drained, up], consumers)).toBeUndefined();
    expect(condition([{ ...drained, ownStatus: 'DRAINING' }], consumers)).toBe('idle: drained');
    expect(condition([drained])).toBe('idle: drained');
  });

  it('tells a stop from a loss', () => {
    expect(condition([], { isStopped: true })).toBe('idle: stopped');
    expect(condition([], { lost: 1, hosts: ['a'] })).toBe('unserved: no instances, 1 lost on a');
  });
});

describe('a lost instance', () => {
  const lostCount = (...lines: string[]) => {
    const tally = new DepartureTally();
    for (const line of lines) {
      const [second, kind, process, host] = line.split(' ');
      const subject = { kind: 'service', name: 'web' };
      tally.take({ atMs: Number(second) * 1000, kind: `instance.${kind}`, process, host, subject } as never);
    }
    return tally.at(200_000, (host) => host === 'evacuated')[0]?.lost ?? 0;
  };

  it('is no problem if a supervisor has restarted it before its loss was declared', () => {
    expect(lostCount('0 registered a h1', '100 registered b h1', '107 lost a h1')).toBe(0);
  });

  it('is no problem if its host was evacuated', () => {
    expect(lostCount('0 registered a evacuated', '0 registered b h1', '107 lost a evacuated', '107 lost b h1')).toBe(1);
  });

  it('stays one if the newcomer is on another host, has replaced another, or has started with it', () => {
    expect(lostCount('0 registered a h1', '100 registered b h2', '107 lost a h1')).toBe(1);
    expect(lostCount('0 registered a h1', '100 registered b h1', '102 left c h1', '107 lost a h1')).toBe(1);
    expect(lostCount('100 registered a h1', '100 registered b h1', '112 lost a h1')).toBe(1);
  });
});
