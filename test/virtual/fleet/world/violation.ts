/**
 * Facts of the world that a judge attaches to a violation. They never decide whether something is a violation. They help the
 * reader of a story to tell the faults of the product apart.
 */
export type Circumstance =
  // The work that was going on.
  | 'stopped gracefully'
  | 'switched off'
  | 'host was being evacuated'
  | 'another stop was approved'
  | 'enabled by an operator'
  | 'undone while cut off'
  | 'recovered while drained'
  // The program.
  | 'nest'
  | 'corral run'
  | 'slow start'
  | 'never ready'
  | 'slow calls'
  | 'own host name'
  // The caller, and how its call failed.
  | 'through a list'
  | 'through a pool'
  | 'through DNS'
  | 'through nginx'
  | 'through Envoy'
  | 'through a proxy'
  | 'kept connection'
  | 'filtered'
  | 'call was cut'
  | 'nothing listened'
  | 'not ready'
  | 'no instance'
  // The servers.
  | 'wall clocks differ'
  | 'member under another name'
  // Databases.
  | 'Corral was down'
  | 'disk hung'
  | 'replication was cut'
  | 'replay was stuck';

/** Each circumstance that holds, from a table of conditions. */
export function circumstancesOf(table: Partial<Record<Circumstance, boolean | undefined>>): Circumstance[] {
  return (Object.keys(table) as Circumstance[]).filter((name) => table[name] === true);
}

/** Corral has broken a promise to its users. */
export class Violation extends Error {
  override readonly name = 'Violation';

  constructor(
    readonly invariant: string,
    what: string,
    readonly circumstances: readonly Circumstance[] = [],
  ) {
    super(`${invariant}: ${what}`);
  }
}
