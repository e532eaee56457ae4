import type { ConfigSnapshot } from '@corral/live-config';
import type { Type } from '@nestjs/common';
import { type ConfigIssue, ConfigUsageError } from '@corral/sdk/internal';
import { type ScalarType, typeFault } from './declared-type.js';
import { schemaOf, validateBySchema } from './from-schema.js';
import { loadValidators } from './load-validators.js';
import { declarationOf, type TypedConfig } from './typed-config.js';

/** A value that a property with `@ConfigValue` reads. */
export interface DeclaredValue {
  readonly path: string;
  readonly type: ScalarType | undefined;
  readonly default?: unknown;
}

interface ConfigInstance {
  readonly declared: TypedConfig;
  readonly instance: object;
}

/**
 * The configuration classes of an application. Each snapshot is validated against all of them before it becomes current. The instances belong to
 * their snapshot, so all classes of a snapshot have the same release.
 */
export class TypedConfigs {
  readonly #declared: readonly TypedConfig[];
  readonly #values: readonly DeclaredValue[];
  readonly #instances = new WeakMap<ConfigSnapshot, readonly ConfigInstance[]>();

  constructor(declared: readonly TypedConfig[], values: readonly DeclaredValue[] = []) {
    this.#values = values;
    this.#declared = declared;
  }

  /** Validates a snapshot for the subscription, and returns an issue for every invalid field. */
  readonly validate = async (snapshot: ConfigSnapshot): Promise<readonly ConfigIssue[]> => {
    const made: ConfigInstance[] = [];
    const issues: ConfigIssue[] = [];
    for (const declared of this.#declared) {
      const verdict =
        schemaOf(declared.type) === undefined
          ? await (await loadValidators()).validateTyped(declared, snapshot.get(declared.path))
          : await validateBySchema(declared, snapshot);
      if ('issues' in verdict) issues.push(...verdict.issues);
      else made.push({ declared, instance: verdict.instance });
    }
    for (const { path, type } of this.#values) {
      const message = typeFault(snapshot.get(path), type);
      if (message !== undefined && !issues.some((issue) => issue.path === path)) issues.push({ path, message });
    }
    if (issues.length === 0) this.#instances.set(snapshot, made);
    return issues;
  };

  /** The immutable instance of one release. @throws ConfigUsageError if no module declares the class */
  of<T extends object>(snapshot: ConfigSnapshot, wanted: Type<T> | TypedConfig<T>): T {
    const { path, type } = declarationOf(wanted);
    const made = this.#instances
      .get(snapshot)
      ?.find(({ declared }) => declared.path === path && declared.type === type);
    if (made !== undefined) return made.instance as T;
    throw new ConfigUsageError(`${type.name} is in no CorralModule.forFeature([${type.name}])`);
  }
}
