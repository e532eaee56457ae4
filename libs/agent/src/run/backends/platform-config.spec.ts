import { HostClock } from '@corral/client/internal';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { PlatformUnreachableError } from '@corral/platform-client';
import { silentLogger } from '@corral/primitives';
import { EventEmitter, on } from 'node:events';
import type { Release } from '../backend.js';
import { PlatformConfigFollower } from './platform-config.js';

const release = (number: number, state = 'good'): Release => ({
  revision: `${number}.0`,
  values: { state },
  documents: {},
});

class Stage {
  readonly events = new EventEmitter();
  readonly applied: string[] = [];
  readonly reports: string[] = [];
  readonly follower: PlatformConfigFollower;
  stable = release(1);
  copy: Release | undefined;
  isReachable = true;

  constructor() {
    const { events } = this;
    this.follower = new PlatformConfigFollower(
      {
        async *watch(signal) {
          for await (const [sent] of on(events, 'release', { signal })) yield sent as Release;
        },
        stable: async () => this.stable,
        report: async ({ revision }, error) => {
          if (!this.isReachable) throw new PlatformUnreachableError([]);
          this.reports.push(error === undefined ? revision : `${revision} ${error}`);
        },
        copy: { read: async () => this.copy, write: (saved) => void (this.copy = saved) },
      },
      {
        validate: async () => undefined,
        apply: async ({ revision, values }, superseded) => {
          if (values['state'] === 'bad') throw new Error('crashed');
          if (values['state'] === 'slow') await new Promise((resolve) => superseded.addEventListener('abort', resolve));
          superseded.throwIfAborted();
          this.applied.push(revision);
        },
      },
      { clock: HostClock.system, random: () => 0.5 },
      silentLogger,
    );
  }

  async send(...releases: Release[]): Promise<void> {
    for (const each of releases) {
      this.events.emit('release', each);
      await jest.advanceTimersByTimeAsync(10);
    }
  }
}

let stage: Stage;
beforeEach(() => {
  jest.useFakeTimers();
  stage = new Stage();
});
afterEach(async () => {
  await stage.follower.close();
  jest.useRealTimers();
});

describe('following releases through a platform', () => {
  it('rejects a bad one, and does not try it again when it is sent again', async () => {
    await stage.send(release(1), release(2, 'bad'), release(2, 'bad'), release(1));
    expect(stage.reports).toEqual(['1.0', '1.0', '2.0 crashed', '1.0', '2.0 crashed', '1.0']);
    expect([stage.applied, stage.copy]).toEqual([['1.0'], release(1)]);
  });

  it('gives up one that is withdrawn while it waits, without rejecting it', async () => {
    await stage.send(release(1), release(2, 'slow'), release(3));
    expect([stage.applied, stage.reports]).toEqual([
      ['1.0', '3.0'],
      ['1.0', '1.0', '3.0'],
    ]);
  });

  it('repeats a report until it arrives', async () => {
    stage.isReachable = false;
    await stage.send(release(1));
    stage.isReachable = true;
    await jest.advanceTimersByTimeAsync(5000);
    expect(stage.reports).toEqual(['1.0']);
  });

  it('starts on the stable release if the candidate is bad', async () => {
    await stage.send(release(2, 'bad'));
    expect([stage.applied, stage.reports]).toEqual([['1.0'], ['1.0', '2.0 crashed']]);
  });

  it('starts on the local copy if the stable release is bad', async () => {
    [stage.stable, stage.copy] = [release(2, 'bad'), release(1)];
    await stage.send(stage.stable);
    expect([stage.applied, stage.reports]).toEqual([['1.0'], ['1.0', '2.0 crashed']]);
  });

  it('fails the start if it has only masked secrets', async () => {
    stage.stable = release(1, '{encrypted}');
    const failed = expect(stage.follower.started).rejects.toThrow(/release 1 is not acceptable: .*reader role/);
    await stage.send(stage.stable);
    await failed;
  });

  it('blames a late failure on a candidate, but not on the stable release', async () => {
    await stage.send(release(1));
    await stage.follower.rejectCandidate('late');
    await stage.send(release(2));
    await stage.follower.rejectCandidate('late');
    await jest.advanceTimersByTimeAsync(10);
    expect([stage.applied, stage.reports.slice(-2)]).toEqual([
      ['1.0', '2.0', '1.0'],
      ['1.0', '2.0 late'],
    ]);
  });
});
