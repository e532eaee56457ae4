/*
 * One class per kind of error. Each names what is wrong and, where possible, what would be right. Failures of the
 * connection are the client's own errors and pass through unchanged.
 */

/** The base class of this package's errors. */
export abstract class LiveConfigError extends Error {}

/** The input is invalid. `field` names the invalid part, such as `namespace` or `changes[2].name`. */
export class InvalidInputError extends LiveConfigError {
  override readonly name = 'InvalidInputError';

  constructor(
    readonly field: string,
    readonly reason: string,
  ) {
    super(`${field} ${reason}`);
  }
}

/** A limit was exceeded. `field` names what is limited, `max` is the limit. */
export class TooLargeError extends LiveConfigError {
  override readonly name = 'TooLargeError';

  constructor(
    readonly field: string,
    readonly actual: number,
    readonly max: number,
  ) {
    super(`${field} is ${actual}, at most ${max} is allowed`);
  }
}

/** A document that cannot be read in its format. Lines and columns count from 1. */
export class ParseError extends LiveConfigError {
  override readonly name = 'ParseError';

  constructor(
    readonly document: string,
    readonly reason: string,
    readonly line: number,
    readonly column: number,
  ) {
    super(`${document}:${line}:${column}: ${reason}`);
  }

  /** The error at an offset of the text. */
  static at(document: string, text: string, offset: number, reason: string): ParseError {
    const before = text.slice(0, offset);
    const lineStart = before.lastIndexOf('\n') + 1;
    return new ParseError(document, reason, before.split('\n').length, offset - lineStart + 1);
  }
}

/** One value that a schema or a validator refuses. */
export interface ValidationIssue {
  /** The document, or `*` for the merged tree of the application. */
  readonly document: string;
  /** The JSON pointer to the value, such as `/database/port`. It is empty for the whole document. */
  readonly path: string;
  /** The constraint that the field violates. */
  readonly message: string;
  /** The combination of profiles in which it was found. */
  readonly profiles: readonly string[];
}

/** A release that was refused before anything was written. */
export class ValidationError extends LiveConfigError {
  override readonly name = 'ValidationError';

  constructor(
    readonly issues: readonly ValidationIssue[],
    remedy?: string,
  ) {
    super(
      `configuration is not valid: ${[...issues.map(describeIssue), ...(remedy === undefined ? [] : [remedy])].join('; ')}`,
    );
  }
}

function describeIssue({ document, path, message, profiles }: ValidationIssue): string {
  const where = profiles.length === 0 ? '' : ` (profiles ${profiles.join(',')})`;
  return `${document}${path === '' ? '' : ` at ${path}`}${where}: ${message}`;
}

/** Another client released first. `current` is the release that is in force now. Read it, and then decide whether to publish again. */
export class ConflictError extends LiveConfigError {
  override readonly name: string = 'ConflictError';

  constructor(
    readonly current: number,
    /** The documents that both sides changed, as `name` or `profile/name`; empty when only the expected release differs. */
    readonly documents: readonly string[] = [],
    reason = documents.length === 0 ? '' : `; changed meanwhile: ${documents.join(', ')}`,
  ) {
    super(`the current release is ${current}${reason}`);
  }
}

/** A rollout is in progress: promote or abort it first. */
export class RolloutActiveError extends ConflictError {
  override readonly name = 'RolloutActiveError';

  constructor(
    current: number,
    readonly rolloutRelease: number,
  ) {
    super(
      current,
      [],
      `; release ${rolloutRelease} is being rolled out: promote or abort it first, or pass --emergency REASON`,
    );
  }
}

/** Nothing was released: the change is stored as a proposal, and takes effect when a second identity approves it. */
export class ApprovalRequiredError extends LiveConfigError {
  override readonly name = 'ApprovalRequiredError';

  constructor(
    /** The id of the proposal. */
    readonly approval: string,
    scope: string,
    warnings: readonly string[] = [],
  ) {
    // The id stays at the end, where scripts take it from.
    super(
      `${warnings.map((each) => `warning: ${each}; `).join('')}the change of ${scope} awaits approval by a second identity: corral config approve ${scope.split('/')[0]} ${approval}`,
    );
  }
}

/** The policy of the namespace does not allow the operation. */
export class ForbiddenError extends LiveConfigError {
  override readonly name = 'ForbiddenError';
}

/** There is no configuration to start with: no release is acceptable, or none could be read in time. The message has the reasons. */
export class ConfigNotReadyError extends LiveConfigError {
  override readonly name = 'ConfigNotReadyError';
}

/** There is no such release, document, schema or rollout. */
export class NotFoundError extends LiveConfigError {
  override readonly name = 'NotFoundError';

  constructor(readonly what: string) {
    super(`there is no ${what}`);
  }
}

/** A subscriber was registered with other credentials, and only the same ones can speak for it. */
export class ForeignSubscriberError extends LiveConfigError {
  override readonly name = 'ForeignSubscriberError';

  constructor(readonly instanceId: string) {
    super(`subscriber ${instanceId} was registered with another token; use that one, or another instance name`);
  }
}

/** What was read is not what was written: a hash or an authentication tag does not match, or a part is missing. */
export class IntegrityError extends LiveConfigError {
  override readonly name = 'IntegrityError';

  constructor(
    readonly path: string,
    readonly reason: string,
    options?: ErrorOptions,
  ) {
    super(`${path}: ${reason}`, options);
  }
}

/** A newer Corral wrote the znode in a format that this version cannot read. Upgrade this program. */
export class NewerFormatError extends LiveConfigError {
  override readonly name = 'NewerFormatError';

  constructor(
    readonly path: string,
    readonly format: number,
    readonly formatMax: number,
  ) {
    super(`${path} has format ${format}, this program reads up to ${formatMax}: upgrade it`);
  }
}

/** A value is encrypted with a key that is not in the key ring. */
export class KeyMissingError extends LiveConfigError {
  override readonly name = 'KeyMissingError';

  constructor(
    readonly keyId: string,
    readonly where: string,
  ) {
    super(`${where} needs the key "${keyId}", which is not in the key ring`);
  }
}

/** Invalid key ring: no key in it, a key of the wrong length, an id used twice. */
export class KeyRingError extends LiveConfigError {
  override readonly name = 'KeyRingError';
}
