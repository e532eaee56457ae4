/** The lifetime of a znode, and whether its name gets a sequence number. */
export interface CreateMode {
  readonly ephemeral: boolean;
  readonly sequential: boolean;
  readonly container: boolean;
  readonly ttl: boolean;
}

const mode = (ephemeral: boolean, sequential: boolean, container = false, ttl = false): CreateMode =>
  Object.freeze({ ephemeral, sequential, container, ttl });

/** Indexed by the flag in create requests (ZooKeeper's CreateMode). */
const MODES: readonly CreateMode[] = [
  mode(false, false),
  mode(true, false),
  mode(false, true),
  mode(true, true),
  mode(false, false, true),
  mode(false, false, false, true),
  mode(false, true, false, true),
];

/** The flags of create requests. */
export const CreateFlag = {
  persistent: 0,
  ephemeral: 1,
  persistentSequential: 2,
  ephemeralSequential: 3,
  container: 4,
  persistentWithTtl: 5,
  persistentSequentialWithTtl: 6,
} as const;

/** Decodes the flag of a create request; undefined if it is unknown. */
export function createModeOf(flag: number): CreateMode | undefined {
  return MODES[flag];
}
