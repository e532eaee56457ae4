import { choiceRule, flagRule, integerRule, textRule } from '@corral/primitives';
import { IsDefined, Obeys } from '@corral/server-kit';
import type { DivergedPolicy, Driver, DriverContext } from './driver.js';
import { IsAddress, IsCommand, IsLine, type SettingsFile } from './settings-file.js';

const MS_MAX = 86_400_000;
const IsDuration = Obeys(integerRule({ min: 1, max: MS_MAX }));
// PostgreSQL compares standby names without case, and cuts them at 63 bytes.
const ID = textRule(
  /^[a-z0-9][a-z0-9._-]{0,62}$/,
  'a name of at most 63 lower-case letters, digits, dots, dashes and underscores',
);

/** The top level of the file of `corral failover run`, without the section of the driver. */
export class AgentSettings {
  @IsDefined() @Obeys(ID) id!: string;
  @IsDefined() @IsAddress address!: string;
  @IsAddress listen?: string;
  @Obeys(integerRule({ min: 0, max: 16 })) synchronousCount = 1;
  @Obeys(choiceRule(['keep', 'discard', 'wait'])) onDiverged: DivergedPolicy = 'keep';
  @IsCommand fence?: string[];
  @Obeys(integerRule({ min: -1_000_000, max: 1_000_000 })) priority?: number;
  @IsDuration stopTimeoutMs = 30_000;
  @IsDuration failBackAfterMs?: number;
  @Obeys(integerRule({ min: 1, max: 1_000_000 })) failoversMax?: number;
  @Obeys(integerRule({ min: 0, max: Number.MAX_SAFE_INTEGER })) lagMax?: number;
  @Obeys(flagRule) neverPromote?: boolean;
  @IsDuration inspectIntervalMs?: number;
  @IsDuration inspectTimeoutMs?: number;
  @IsDuration promoteTimeoutMs?: number;
  @IsDuration dropAfterMs?: number;
  @IsDuration continueAloneAfterMs?: number;
  /** The minimum is 5 s, because shorter sessions expire in the pauses of a busy machine. */
  @Obeys(integerRule({ min: 5000, max: MS_MAX })) sessionTimeoutMs = 10_000;
}

export class FailsafeSettings {
  @IsLine secretFile?: string;
  @IsAddress address?: string;
}

/** Reads the section of a driver, and returns a function that creates the driver once the whole file is known to be valid. */
export type SectionReader = (
  given: unknown,
  file: SettingsFile,
  agent: AgentSettings,
) => (context: DriverContext) => Driver;
