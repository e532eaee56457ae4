import { checkProfiledScope } from '@corral/live-config/internal';
import { type ConfigOptions, type CorralOptions, requireOptions, type ServiceOptions } from '@corral/sdk/internal';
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

type WithoutNames<Options> = Options extends unknown ? Omit<Options, 'config' | 'http' | 'registerService'> : never;

/** The further options of `CorralModule.forRoot('shop/pricing', options)`. They are those of `CorralOptions`, and need not repeat the names. */
export type ApplicationOptions = WithoutNames<CorralOptions> &
  CorralModuleExtras & {
    readonly registerService?: Partial<ServiceOptions>;
    readonly config?: Omit<ConfigOptions, 'application' | 'namespace'>;
    readonly http?: CorralOptions['http'];
  };

/** Returns the options for which the name of an application stands. @throws InvalidInputError, InvalidOptionError */
export function optionsOfApplication(scope: string, options: ApplicationOptions): CorralOptions {
  const { application, namespace } = checkProfiledScope(scope);
  const { config, registerService } = requireOptions(options);
  return {
    ...options,
    config: { ...config, namespace, application },
    registerService: { name: application, ...registerService },
  };
}

export const { ConfigurableModuleClass, MODULE_OPTIONS_TOKEN, OPTIONS_TYPE, ASYNC_OPTIONS_TYPE } =
  new ConfigurableModuleBuilder<CorralOptions>({ moduleName: 'Corral' })
    .setClassMethodName('forRoot')
    .setExtras<CorralModuleExtras>({ isGlobal: true }, (definition, { isGlobal }) => ({
      ...definition,
      global: isGlobal ?? true,
    }))
    .build();
