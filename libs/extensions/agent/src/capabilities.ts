import { AgentSetupError } from '@corral/run';
import type { Capability, Driver } from './driver.js';

/** Each capability is one guarantee. A driver has all of its members or none, because the group's rules rely on them together. */
const CAPABILITIES = {
  /** Standbys receive the primary's writes, and a detached one receives no more and knows its position. */
  replication: { members: ['detach', 'follow', 'inspect'], requires: undefined },
  /** Only the standbys that the group names can confirm a write. */
  confirmation: { members: ['setStandbys'], requires: 'replication' },
  /** The database answers no write that too few standbys have confirmed. */
  quorumCommit: { members: ['commitsRequireStandbys', 'replyProbe'], requires: 'confirmation' },
  /** The database runs on without its agent, and the next agent recognizes it. */
  adoption: { members: ['origin', 'adopt', 'letGo', 'observe', 'memory', 'watchdogFile'], requires: 'replication' },
  /** The driver finds what would break a failover, and can replace damaged data. */
  repair: { members: ['examine', 'maintain', 'reseed'], requires: 'replication' },
  /** A standby can be restarted, and then claims its former position or none. */
  restart: { members: ['restart'], requires: 'replication' },
} as const satisfies Record<Capability, { members: readonly (keyof Driver)[]; requires: string | undefined }>;

export type { Capability };

/** A driver that must have every member of these capabilities. */
export type DriverWith<Stated extends Capability> = Driver &
  Required<Pick<Driver, (typeof CAPABILITIES)[Stated]['members'][number]>> & {
    readonly capabilities: readonly Stated[];
  };

const NAMES = Object.keys(CAPABILITIES) as Capability[];

const hasMember = (driver: Driver, member: keyof Driver): boolean => Boolean(Reflect.get(driver, member));

const membersOf = (name: Capability): readonly (keyof Driver)[] => CAPABILITIES[name].members;

/** Returns the capabilities that a driver states, or else those of which it has every member. */
export function capabilitiesOf(driver: Driver): readonly Capability[] {
  const has = (name: Capability | undefined): boolean =>
    name === undefined ||
    (membersOf(name).every((member) => hasMember(driver, member)) && has(CAPABILITIES[name].requires));
  return driver.capabilities ?? NAMES.filter(has);
}

/** @throws AgentSetupError if the driver states capabilities that its members do not match */
export function checkCapabilities(driver: Driver): void {
  const stated = driver.capabilities;
  if (stated === undefined) return;
  const problems = stated
    .filter((name) => !NAMES.includes(name))
    .map((name) => `${name} is none of ${NAMES.join(', ')}`);
  for (const name of NAMES) {
    const isStated = stated.includes(name);
    const wrong = membersOf(name)
      .filter((member) => hasMember(driver, member) !== isStated)
      .join(', ');
    const { requires } = CAPABILITIES[name];
    if (wrong !== '')
      problems.push(isStated ? `${name} requires the members ${wrong}` : `state ${name}, or remove ${wrong}`);
    if (isStated && requires !== undefined && !stated.includes(requires))
      problems.push(`${name} requires the capability ${requires}`);
  }
  if (problems.length > 0)
    throw new AgentSetupError(`the driver does not match its capabilities: ${problems.join('; ')}`);
}
