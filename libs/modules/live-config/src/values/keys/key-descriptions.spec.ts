import { SCOPE } from '@corral/live-config/testing';
import { expect, it } from '@jest/globals';
import { stage, store } from '../../store-stage.fake.js';

it('describes a key by its schema, or else by its comment', async () => {
  const yaml = [
    '# The title of the file',
    '',
    'color: "a # b"',
    'db:',
    '  # How many connections',
    '  # may be open',
    '  pool: 5',
    '  # host: old',
    '  host: new',
    '  port: 1 # Not this',
    'url: http://a/#b # The shop',
  ];
  await stage.publish(store, yaml.join('\n'));
  const changes = [{ name: 'main', format: 'properties' as const, content: '# In seconds\nmail.timeout=5 # x' }];
  await stage.run(store.publish({ scope: 'shop', changes }));
  await stage.run(
    store.setSchema(SCOPE, 'main', { properties: { db: { properties: { port: { description: 'The port' } } } } }),
  );
  const { keys } = await stage.run(store.keys.list(SCOPE));
  expect(Object.fromEntries(keys.map(({ description, name }) => [name, description]))).toEqual({
    'db.pool': 'How many connections may be open',
    'db.port': 'The port',
    'mail.timeout': 'In seconds',
    url: 'The shop',
  });
});
