import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { silentLogger } from '@corral/primitives';
import { type AgentConfig, type DriverName, readAgentConfig } from './agent-config.js';

const home = mkdtempSync(join(tmpdir(), 'corral-agent-config-'));
writeFileSync(join(home, 'secret'), 'hunter2\n');
afterAll(() => rmSync(home, { recursive: true }));

const BASE = 'id: db-1\naddress: 127.0.0.1:6379\n';
const REDIS = `${BASE}redis: { stateFile: state.json }\n`;

function read(driver: DriverName, text: string): AgentConfig {
  writeFileSync(join(home, 'agent.yaml'), text);
  return readAgentConfig(join(home, 'agent.yaml'), { driver, group: 'db', logger: silentLogger });
}

it('replicates synchronously by default', () => {
  expect(read('redis', REDIS)).toMatchObject({
    candidate: { id: 'db-1' },
    replication: { synchronousCount: 1 },
    sessionTimeoutMs: 10_000,
  });
});

const POSTGRES = `${BASE}postgres: { dataDirectory: d, passwordFile: secret }\n`;

it.each<[DriverName, string, string | undefined]>([
  ['redis', REDIS, '127.0.0.1:16379'],
  ['redis', `${REDIS}listen: 0.0.0.0:8080`, '127.0.0.1:8080'],
  ['redis', `${REDIS}failsafe: { address: 127.0.0.2:7000 }`, '127.0.0.2:7000'],
  ['redis', `${REDIS}failsafe: false`, undefined],
  ['command', `${BASE}command: { promote: [a], demote: [a] }`, '127.0.0.1:16379'],
  ['postgres', POSTGRES, undefined],
  ['postgres', `${POSTGRES}synchronousCount: 0`, '127.0.0.1:16379'],
  ['postgres', `${POSTGRES}continueAloneAfterMs: 5000`, '127.0.0.1:16379'],
])('has failsafe mode where an outage of Corral would stop %s: %j', (driver, text, address) => {
  expect(read(driver, text).failsafe?.address).toBe(address);
});

it.each([
  ['127.0.0.2:6379', '', '127.0.0.2:16379', '127.0.0.2'],
  ['db-1:6379', '', 'db-1:16379', '0.0.0.0'],
  ['db-1:6379', 'listen: 127.0.0.1:8008', 'db-1:16379', '0.0.0.0'],
  ['db-1:6379', 'listen: 0.0.0.0:8008', 'db-1:8008', undefined],
  ['127.0.0.2:60000', '', '127.0.0.2:50000', '127.0.0.2'],
])('answers the other agents where they reach the database at %s: %j', (database, text, address, host) => {
  const { failsafe } = read('redis', `${REDIS.replace('127.0.0.1:6379', database)}${text}`);
  expect([failsafe?.address, failsafe?.listen?.host]).toEqual([address, host]);
});

it.each<[DriverName, string, RegExp]>([
  ['redis', '', /id: is required\n.*address: is required\n.*redis.stateFile: is required/],
  ['redis', '[', /agent.yaml: .*line 1/],
  ['redis', `${REDIS}lagMx: 1`, /lagMx: .*did you mean lagMax/],
  ['redis', `${REDIS}sessionTimeoutMs: 100`, /sessionTimeoutMs: 100 is not an integer from 5000/],
  ['redis', REDIS.replace('db-1', '"a\\" b"'), /id: .* is not a name/],
  ['redis', REDIS.replace('127.0.0.1:6379', 'x sslmode=disable:1'), /address: .* is not an address/],
  ['redis', `${REDIS}failsafe: { secretFile: secret }`, /secretFile: must hold at least 16 characters/],
  ['redis', `${BASE}redis: { stateFile: s, cliArguments: [-a, x] }`, /cliArguments: must not hold a password/],
  ['postgres', `${BASE}postgres: { dataDirectory: d, passwordFile: none }`, /passwordFile: cannot be read: .*none/],
  [
    'postgres',
    `${BASE}postgres: { settings: { synchronous_standby_names: x } }`,
    /synchronous_standby_names: is set by the agent/,
  ],
  [
    'command',
    `${BASE}synchronousCount: 1\ncommand: { promote: [a], demote: a }`,
    /command.demote: "a" is not a list[^]*command.detach: is required/,
  ],
])('names what is wrong in a file for %s: %j', (driver, text, message) => {
  expect(() => read(driver, text)).toThrow(message);
});

it('does not print a password that was put into the file', () => {
  expect(() => read('redis', `${BASE}redis: { stateFile: s, password: hunter2 }`)).toThrow(
    /^(?![^]*hunter2).*redis.password: /,
  );
});
