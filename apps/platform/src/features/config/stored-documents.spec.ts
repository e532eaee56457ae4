import type { ConfigStore } from '@corral/live-config';
import { describe, expect, it } from '@jest/globals';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Ensemble } from '../../core/ensemble/ensemble.js';
import type { ServedCall } from '../../core/operations/api.service.js';
import type { PlatformConfig } from '../../core/settings/load-platform-configuration.js';
import { StoredDocuments } from './stored-documents.js';

const SCOPE = { namespace: 'shop', application: 'cart' };
const CALL = {} as ServedCall;

/** The member gets the newest release only through a sync. */
function behindLeader(): StoredDocuments {
  let content = 'old';
  const sync = async (): Promise<void> => {
    await nextTurn();
    content = 'new';
  };
  const store = {
    getDocument: () => Promise.resolve({ content }),
    listDocuments: () => Promise.resolve([{ name: content }]),
  };
  const ensemble = { isConnected: true, client: { sync } };
  const config = { configRoot: '/corral/config' } as PlatformConfig;
  return new StoredDocuments(store as unknown as ConfigStore, ensemble as unknown as Ensemble, config);
}

describe('a platform whose member lags behind a release of another platform', () => {
  it('returns the released document', async () => {
    const document = await behindLeader().read(undefined, CALL, (store) => store.getDocument(SCOPE, { name: 'main' }));
    expect(document).toEqual({ content: 'new' });
  });

  it('lists the released documents', async () => {
    expect(await behindLeader().read(undefined, CALL, (store) => store.listDocuments(SCOPE))).toEqual([
      { name: 'new' },
    ]);
  });
});
