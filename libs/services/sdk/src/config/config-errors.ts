import { ConfigNotReadyError } from '@corral/live-config';
import { messageOf } from '@corral/primitives';

/** An invalid value, by its dotted path: `pricing.discountPercent`. */
export interface ConfigIssue {
  readonly path: string;
  readonly message: string;
}

/** The start failed because the configuration classes accept no release. `issues` are those of the current one. */
export class ConfigInvalidError extends ConfigNotReadyError {
  constructor(
    readonly issues: readonly ConfigIssue[],
    message = `invalid configuration: ${issues.map(({ path, message }) => `${path}: ${message}`).join('; ')}`,
  ) {
    super(message);
  }
}

/** No document of the release has a value at the path. */
export class ConfigValueMissingError extends Error {
  override readonly name = 'ConfigValueMissingError';

  constructor(
    readonly path: string,
    readonly release: number,
  ) {
    super(`the configuration has no value at ${path} (release ${release})`);
  }
}

/** One or more methods with `@OnConfigChange` failed. Their errors are part of the acknowledgement. */
export class ConfigHandlersFailedError extends AggregateError {
  override readonly name = 'ConfigHandlersFailedError';

  constructor(failures: readonly { readonly handler: string; readonly cause: unknown }[]) {
    super(
      failures.map(({ cause }) => cause),
      failures.map(({ handler, cause }) => `${handler}: ${messageOf(cause)}`).join('; '),
    );
  }
}

/** A decorator, a class or a service is used where it cannot work. */
export class ConfigUsageError extends Error {
  override readonly name = 'ConfigUsageError';
}
