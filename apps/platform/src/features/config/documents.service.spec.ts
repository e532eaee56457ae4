import type { ConfigStore } from '@corral/live-config';
import { describe, expect, it } from '@jest/globals';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Ensemble } from '../../core/ensemble/ensemble.js';
import type { Call } from '../../core/operations/call.js';
import { ANONYMOUS } from '../../core/security/access.js';
import type { PlatformConfig } from '../../core/settings/load-platform-configuration.js';
import { DocumentsService } from './documents.service.js';

const SCOPE = { namespace: 'shop', application: 'cart' };
const CALL = { caller: ANONYMOUS } as Call;

/** The member gets the newest release only through a sync. */
function behindLeader(): DocumentsService {
  let content = 'old';
  const sync = async (): Promise<void> => {
    await nextTurn();
    content = 'new';
  };
  const store = {
    getDocument: () => Promise.resolve({ content }),
    listDocuments: () => Promise.resolve([{ name: content }]),
  };
  const ensemble = { isConnected: true, deadline: () => new AbortController().signal, client: { sync } };
  const config = { configRoot: '/corral/config' } as PlatformConfig;
  return new DocumentsService(store as unknown as ConfigStore, ensemble as unknown as Ensemble, config);
}

describe('a platform whose member lags behind a release of another platform', () => {
  it('returns the released document', async () => {
    expect(await behindLeader().document(CALL, SCOPE, 'main', {})).toEqual({
      value: { content: 'new' },
      isStale: false,
    });
  });

  it('lists the released documents', async () => {
    expect((await behindLeader().documents(CALL, SCOPE, {})).value).toEqual({ documents: [{ name: 'new' }] });
  });
});
