import type { Registration } from '@corral/registry';
import { expect, it } from '@jest/globals';
import { notReadyReason } from './readiness.js';

it.each([
  ['a new instance that callers must find', undefined, true, false],
  ['a new instance behind an Ingress', undefined, false, true],
  ['an instance that was registered before', {} as Registration, true, true],
])('during an outage, %s', (_title, registration, requireRegistration, isReady) => {
  const facts = {
    connection: { state: 'suspended' },
    activity: { isAnsweringCheck: false },
    registrar: { state: 'registering', isOnlyConsumer: false, notServingReason: undefined, registration },
  } as const;
  expect(notReadyReason(facts, requireRegistration) === undefined).toBe(isReady);
});
