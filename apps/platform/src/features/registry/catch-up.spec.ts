import { TestEnsemble } from '@corral/client/testing';
import { silentLogger } from '@corral/primitives';
import { Registry } from '@corral/registry';
import { HostClock } from '@corral/timing';
import { afterEach, describe, expect, it } from '@jest/globals';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { catchUp, isAhead } from './instances.service.js';
import { RegistryFeeds } from './registry-feeds.js';

describe('a client that comes from another platform', () => {
  const servers = new TestEnsemble();
  afterEach(() => servers.stopAutomatic());

  it('does not lose the instance that it has seen there', async () => {
    servers.automatic();
    // The first client's follower lags.
    const [lagging, other] = [await servers.connect(), await servers.connect()];
    const [here, there] = [new Registry(lagging), new Registry(other)];
    const feeds = new RegistryFeeds(here, HostClock.system);
    const spec = { service: 'web', address: '127.0.0.1', port: 80 };
    await there.register({ ...spec, id: 'a' });
    const view = there.view('web');
    await view.ready();
    await feeds.during('web', new AbortController().signal, async (feed) => {
      await there.register({ ...spec, id: 'b' });
      await there.caughtUp('web', 'b');
      expect(isAhead(view.revision, feed.state!.revision)).toBe(true);
      await catchUp(new Ensemble(lagging, silentLogger), here, 'web');
      expect([...feed.state!.instances.keys()]).toEqual(['a', 'b']);
    });
    feeds.close();
  });

  it('costs nothing if it is behind or current', () => {
    expect(['0x9-ff', '0x10-aa', undefined].map((seen) => isAhead(seen, '0x10-aa'))).toEqual([false, false, false]);
  });
});
