import type { CorralOptions } from '@corral/sdk/internal';
import { ConfigurableModuleBuilder } from '@nestjs/common';

/** The token of a function that turns the given options into the effective ones. Tests override it. */
export const ADJUST_OPTIONS = 'corral:adjust-options';
/** The token of the checked and adjusted options. */
export const OPTIONS_IN_FORCE = 'corral:options';

/** Options of the NestJS module itself. */
export interface CorralModuleExtras {
  /** Whether the providers are visible in every module. Default: true. `forFeature` and `forClients` need it. */
  readonly isGlobal?: boolean;
}

export const { ConfigurableModuleClass, MODULE_OPTIONS_TOKEN, OPTIONS_TYPE, ASYNC_OPTIONS_TYPE } =
  new ConfigurableModuleBuilder<CorralOptions>({ moduleName: 'Corral' })
    .setClassMethodName('forRoot')
    .setExtras<CorralModuleExtras>({ isGlobal: true }, (definition, { isGlobal }) => ({
      ...definition,
      global: isGlobal ?? true,
    }))
    .build();
