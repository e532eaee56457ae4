import { type Acl, formatAcl, parseAcl, type PathWatchRequest, Perms } from '@corral/model';
import { unlessAborted } from '@corral/timing';
import { type CallClient, type CallOptions, withinTimeout } from '../call-options.js';
import { checkAcl } from '../check-option.js';
import { NoAuthError } from '../errors/server-errors.js';
import { exists, getDataIfAny } from '../operations/operations.js';
import type { ClientSettings } from '../options.js';
import type { Operation } from '../requests/request.js';
import type { WatchRegistration } from '../watches/watch-table.js';

/** Only the client itself: as long as the policy cannot be read, nothing may be open that should be closed. */
const CREATOR_ONLY: readonly Acl[] = [{ scheme: 'auth', id: '', perms: Perms.all }];

/** The part of `Context` that reads a znode and watches it. */
interface ZnodeReader extends CallClient {
  read<Result>(
    operation: Operation<PathWatchRequest, Result>,
    path: string,
    call?: CallOptions,
    watch?: Omit<WatchRegistration, 'path'>,
  ): Promise<Result>;
  ask<Body, Result>(operation: Operation<Body, Result>, path: string, body: Body): Promise<Result>;
}

/**
 * The ACLs of the znodes that a client creates: the caller's, else that of the ensemble's policy, else the default. A client with credentials
 * reads the policy before it creates its first znode, and again after each change.
 */
export class CreationAcls {
  /** Whether `update` has to be called before the next znode is created. */
  isOutdated: boolean;
  readonly #settings: ClientSettings;
  #policy: Pick<AclPolicy, 'aclOf'> | undefined;
  #updating: Promise<void> | undefined;
  #changeCount = 0;
  /** Whether the log has said that the policy may not be read. */
  #isStranger = false;

  constructor(settings: ClientSettings) {
    this.#settings = settings;
    this.isOutdated = settings.hasAclPolicy;
  }

  /** The ACL for a new znode. */
  aclOf(path: string, given: readonly Acl[] | undefined): readonly Acl[] {
    if (given !== undefined) return checkAcl('acl', given);
    return this.#policy?.aclOf(path) ?? this.#settings.defaultAcl;
  }

  /** Reads the policy. Calls at the same time share one read. */
  async update(reader: ZnodeReader, { signal, timeoutMs }: CallOptions): Promise<void> {
    this.#updating ??= this.#read(reader).finally(() => {
      this.#updating = undefined;
    });
    const updating = this.#updating;
    await withinTimeout(reader, 'read ACL policy', { signal, timeoutMs }, (limits) =>
      unlessAborted(updating, limits.signal),
    );
  }

  async #read(reader: ZnodeReader): Promise<void> {
    const changeCount = this.#changeCount;
    const watch = { kind: 'exists', watcher: this.#onChange } as const;
    try {
      const isThere = (await reader.read(exists, ACL_POLICY_PATH, undefined, watch)) !== undefined;
      const znode = isThere ? await reader.read(getDataIfAny, ACL_POLICY_PATH) : undefined;
      this.#policy = znode === undefined ? await this.#inherited(reader) : decodeAclPolicy(znode.data);
    } catch (error) {
      this.#becomeUnknown(error);
      // Without the permission to read there is no watch either, so the next create asks again.
      if (error instanceof NoAuthError) return;
    }
    this.isOutdated = this.#changeCount !== changeCount;
  }

  /**
   * Returns the policy of a chroot that has none of its own. On a secured ensemble, such a root begins closed to all but the admins and the
   * creator, unless the ensemble's roles list it as a tree that services share.
   */
  async #inherited(reader: ZnodeReader): Promise<Pick<AclPolicy, 'aclOf'> | undefined> {
    const { chroot } = this.#settings.servers;
    if (chroot === '') return undefined;
    const body = { path: ACL_POLICY_PATH, watch: false };
    const znode = await reader.ask(getDataIfAny, ACL_POLICY_PATH, body).catch((error: unknown) => {
      // Credentials that the ensemble's roles do not know belong to another program, which has ACLs of its own.
      if (error instanceof NoAuthError) return undefined;
      throw error;
    });
    if (znode === undefined) return undefined;
    const top = decodeAclPolicy(znode.data);
    if (top.keptPaths.some((path) => `${chroot}/`.startsWith(`${path}/`)))
      return { aclOf: (path) => top.aclOf(path === '/' ? chroot : chroot + path) };
    const admins = top.aclOf('/')?.filter(({ perms }) => perms === Perms.all) ?? [];
    return { aclOf: () => [...admins, ...CREATOR_ONLY] };
  }

  #becomeUnknown(error: unknown): void {
    const { logger } = this.#settings;
    if (error instanceof SyntaxError) {
      logger('error', 'failed to read ACL policy; new znodes are closed to others', { cause: error.message });
      this.#policy ??= { aclOf: () => CREATOR_ONLY };
    } else if (error instanceof NoAuthError) {
      if (!this.#isStranger)
        logger('warn', 'the ACL policy has no role for these credentials', { path: ACL_POLICY_PATH });
      this.#isStranger = true;
      this.#policy = undefined;
    } else {
      throw error;
    }
  }

  readonly #onChange = (): void => {
    this.isOutdated = true;
    this.#changeCount += 1;
  };
}

/** Where the ensemble's policy is, below the chroot. */
export const ACL_POLICY_PATH = '/corral/acl';

/** Which ACL the znodes at and below some paths have. The segment `*` stands for any one name. The deepest path wins, and a name wins over `*`. */
export interface AclRule {
  readonly paths: readonly string[];
  readonly acl: readonly Acl[];
  /** Whether the znodes at these paths always exist: those who may write below them could not create them. */
  readonly isKept?: boolean;
}

interface Branch {
  readonly below: Map<string, Branch>;
  acl: readonly Acl[] | undefined;
}

/** The ACLs of an ensemble by path. */
export class AclPolicy {
  readonly rules: readonly AclRule[];
  readonly #top: Branch = { below: new Map(), acl: undefined };

  constructor(rules: readonly AclRule[]) {
    this.rules = rules;
    for (const { acl, paths } of rules) {
      for (const path of paths) this.#branchOf(path).acl = acl;
    }
  }

  #branchOf(path: string): Branch {
    let branch = this.#top;
    for (const name of namesIn(path)) {
      const next = branch.below.get(name) ?? { below: new Map<string, Branch>(), acl: undefined };
      branch.below.set(name, next);
      branch = next;
    }
    return branch;
  }

  /** The paths that always exist, parents first. */
  get keptPaths(): readonly string[] {
    const kept = this.rules.filter(({ isKept }) => isKept === true);
    return kept.flatMap(({ paths }) => paths).sort();
  }

  /** The ACL for the znode at this path; `undefined` if no rule is about it. */
  aclOf(path: string): readonly Acl[] | undefined {
    let branch: Branch | undefined = this.#top;
    let { acl } = branch;
    for (const name of namesIn(path)) {
      const any: Branch | undefined = branch.below.get('*');
      branch = branch.below.get(name) ?? any;
      if (branch === undefined) break;
      acl = branch.acl ?? any?.acl ?? acl;
    }
    return acl;
  }
}

function namesIn(path: string): readonly string[] {
  return path === '/' ? [] : path.slice(1).split('/');
}

/** The policy as its znode holds it. */
export function encodeAclPolicy({ rules }: AclPolicy): string {
  return JSON.stringify({ rules: rules.map((rule) => ({ ...rule, acl: rule.acl.map(formatAcl) })) });
}

/** Reads the data of such a znode. @throws SyntaxError */
export function decodeAclPolicy(data: Uint8Array): AclPolicy {
  const { rules } = (JSON.parse(Buffer.from(data).toString('utf8')) ?? {}) as { rules?: unknown };
  if (!Array.isArray(rules)) throw new SyntaxError('the ACL policy has no rules');
  return new AclPolicy(rules.map(decodeRule));
}

function decodeRule(value: unknown): AclRule {
  const { acl, isKept = false, paths } = (value ?? {}) as Partial<Record<keyof AclRule, unknown>>;
  const isRule = isTexts(paths) && paths.every((path) => path.startsWith('/')) && isTexts(acl) && acl.length > 0;
  const entries = isRule ? acl.map(parseAcl) : [undefined];
  if (isRule && entries.every((entry) => entry !== undefined)) return { paths, acl: entries, isKept: isKept === true };
  throw new SyntaxError(`the ACL policy has an invalid rule: ${JSON.stringify(value)}`);
}

function isTexts(value: unknown): value is string[] {
  return Array.isArray(value) && value.every((each) => typeof each === 'string');
}
