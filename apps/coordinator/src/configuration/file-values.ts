import type { ConfigurationProblem } from '@corral/primitives';
import type { WrittenValue } from '@corral/server-kit';
import type { CoordinatorSettings } from './coordinator-settings.js';
import type { Ensemble } from './ensemble-lines.js';

/** Something that the start should say about the file. */
export interface ConfigurationRemark {
  readonly level: 'warn' | 'debug';
  readonly sentence: string;
}

/** What a file says, before it is validated. */
export interface FileValues {
  readonly file: string;
  /** What this kind of file means where it says nothing. */
  readonly defaults: Partial<CoordinatorSettings>;
  readonly values: readonly WrittenValue[];
  readonly problems: readonly ConfigurationProblem[];
  readonly remarks: readonly ConfigurationRemark[];
  readonly ensemble: Ensemble;
}
