import assert from 'node:assert/strict';
import { capabilitiesOf, type Capability } from '../capabilities.js';
import { type ContractMember, ContractPair, type ContractServer } from './contract-pair.js';
import { GUARANTEES } from './guarantees.js';

export interface ContractOptions {
  /** The capabilities to test. They must be exactly those of the driver. */
  readonly capabilities: readonly Capability[];
  /** Prepares an empty server for the candidate with this id. Each case uses two. */
  readonly createServer: (id: string) => Promise<ContractServer>;
  /** How long a case watches for something that must not happen. It must exceed the time of a write. Default: 2,000. */
  readonly quietMs?: number;
  /** The time limit of a case. Default: 60,000. */
  readonly timeoutMs?: number;
}

export interface ContractCase {
  readonly name: string;
  /** Rejects if the driver or its database breaks the guarantee. */
  readonly run: () => Promise<void>;
}

/** Returns the tests that a driver with these capabilities must pass. They work with any test runner, and need no ensemble. */
export function driverContract(options: ContractOptions): ContractCase[] {
  return (['every driver', ...options.capabilities] as const).flatMap((capability) => {
    assert.ok(Object.hasOwn(GUARANTEES, capability), `there is no capability ${capability}`);
    return Object.entries(GUARANTEES[capability]).map(([name, check]) => ({
      name: `${capability}: ${name}`,
      run: () => runCase(options, check),
    }));
  });
}

async function runCase(options: ContractOptions, check: (pair: ContractPair) => Promise<void>): Promise<void> {
  const { capabilities, createServer, quietMs = 2000, timeoutMs = 60_000 } = options;
  const cleanUps: (() => Promise<unknown> | undefined)[] = [];
  const create = async (id: string): Promise<ContractMember> => {
    const server = await createServer(id);
    cleanUps.unshift(() => server.destroy());
    const member = { id, server, driver: server.newDriver() };
    // A case may leave its server in any state, and a failure to close must not hide the result.
    cleanUps.unshift(() => member.driver.close?.().catch(() => undefined));
    return member;
  };
  try {
    const pair = new ContractPair(await create('a'), await create('b'), AbortSignal.timeout(timeoutMs), quietMs);
    assert.deepEqual(new Set(capabilitiesOf(pair.primary.driver)), new Set(capabilities));
    await pair.found();
    await check(pair);
  } finally {
    for (const step of cleanUps) await step();
  }
}
