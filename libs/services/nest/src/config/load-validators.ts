import { offLoop } from '@corral/timing';
import type * as Validators from './validate-typed.js';

let loading: Promise<typeof Validators> | undefined;

/** class-validator takes several megabytes, so only an application with a configuration class loads it. */
export function loadValidators(): Promise<typeof Validators> {
  return (loading ??= offLoop(import('./validate-typed.js')));
}
