import { expect, it } from '@jest/globals';
import { isDenied } from './connections.js';

const CONNECTING = 'psql: error: connection to server at "127.0.0.1", port 5432 failed:';

it.each([
  [`${CONNECTING} FATAL:  password authentication failed for user "postgres"`, true],
  [`${CONNECTING} FATAL:  Passwort-Authentifizierung für Benutzer »postgres« fehlgeschlagen`, true],
  [`${CONNECTING} ВАЖНО:  извините, уже слишком много клиентов`, true],
  ['psql: error: FATAL:  no pg_hba.conf entry for host "127.0.0.1"', true],
  [`${CONNECTING} Connection refused Is the server running on that host?`, false],
  [`${CONNECTING} SSL error: unexpected eof while reading`, false],
  ['psql: ERROR:  recovery is in progress', false],
  ['psql: FATAL:  terminating connection due to administrator command', false],
])('tells a refused login in any language from other failures: %s', (message, isRefusal) => {
  expect(isDenied(new Error(message))).toBe(isRefusal);
});
