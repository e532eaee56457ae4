import { expect, it } from '@jest/globals';
import { OpCode } from '@corral/model';
import { TestEnsemble } from '@corral/client/testing';
import { publish } from './publish.js';

const THROUGH_QUORUM: readonly OpCode[] = [OpCode.sync, OpCode.create, OpCode.create2, OpCode.setData, OpCode.multi];

it('waits for a quorum twice in a release: each time is a round trip between regions', async () => {
  const requests: OpCode[] = [];
  const ensemble = new TestEnsemble({}, { onRequest: (type) => void requests.push(type) });
  const client = await ensemble.connect();
  await ensemble.result(publish(client, 'shop/cart', { vat: 19 }));
  // New contents, and contents that an earlier release has stored.
  for (const vat of [7, 19]) {
    requests.length = 0;
    await ensemble.result(publish(client, 'shop/cart', { vat }));
    expect(requests.filter((type) => THROUGH_QUORUM.includes(type))).toEqual([OpCode.sync, OpCode.multi]);
  }
});
