import type { FlagStep, ListedFlag } from '../flags/types.js';
import type { Scope } from '../names.js';
import type { ConfigValue } from '../tree.js';
import type { DeclaredKey } from './declaration.js';
import type { KeyChange } from './key-change.js';

/** A change of one key. The rest of its document stays as it is. */
export interface KeyEdit {
  /** The dotted name, such as `db.pool`. */
  readonly name: string;
  /**
   * The steps of the name, such as `['limits', 'api.example.com']`. By default, a key stays where its document has it, and each dot of a new
   * name begins a section.
   */
  readonly path?: readonly string[] | undefined;
  /** The profile whose value changes. By default, the value without a profile changes. */
  readonly profile?: string | undefined;
  /** By default, this is the document that has the key, or else `main`. */
  readonly document?: string | undefined;
  /** The new value. It is read as the type that the key has, or is refused. For a new key, it is read as JSON if possible. */
  readonly text?: string | undefined;
  /** Says that the text is a `string` exactly as it is, or that it is `json`, whatever it replaces. */
  readonly type?: 'json' | 'string' | undefined;
  /** Reads the text as JSON if possible, even if it replaces a string. Prefer `type`. */
  readonly isNumber?: boolean | undefined;
  /** Takes the key, or the section, out of its documents. An inherited value then applies again. */
  readonly unset?: boolean | undefined;
  /** Changes a feature flag, whose name is such as `flags.new-checkout`. It takes the place of `text`. */
  readonly flag?: FlagStep | undefined;
}

/** What a comparison must know about a key. It contains no secret, so it can travel to another environment. */
export interface PortableKey {
  /** The dotted name. A list is one key, because lists replace each other whole. */
  readonly name: string;
  /** The steps of the name, as subscribers get them. A key of a properties document has none, because that format is flat. */
  readonly path?: readonly string[] | undefined;
  /** The value as an edit takes it, with `{encrypted}` in place of each secret. */
  readonly text: string;
  readonly isNumber?: boolean | undefined;
  /** Set if the value is a string of a properties document whose text is also valid JSON, such as `8080`. */
  readonly isString?: boolean | undefined;
  /** The profile of the document that sets the value. */
  readonly profile?: string | undefined;
  /** Whether the value comes from the defaults of the namespace. */
  readonly isInherited?: boolean | undefined;
  readonly isSecret?: boolean | undefined;
  /** Whether the policy of the namespace says that the key belongs to its environment. */
  readonly isEnvironmentKey?: boolean | undefined;
  /** Whether it is a shared value of the namespace, which no application inherits. */
  readonly isShared?: boolean | undefined;
}

/** A key that refers to another. */
export interface Referrer {
  /** An application as `shop/cart`, or a namespace for its defaults and shared values. */
  readonly scope: string;
  readonly name: string;
}

/** A key as subscribers see it. */
export interface EffectiveKey extends PortableKey {
  /** The value, with `{encrypted}` in place of each secret. */
  readonly value: ConfigValue;
  readonly document: string;
  /** The text of the value that would apply if this one were unset. */
  readonly overrides?: string | undefined;
  /** What a schema says about the key, or else its comment in a document. */
  readonly description?: string | undefined;
  readonly changed?: KeyChange | undefined;
  /** Whether a running process has reported that it applies this value only after a restart. */
  readonly awaitsRestart?: boolean | undefined;
  /** Whether replicas run, and have all declared keys among which this one is not. */
  readonly isUnread?: boolean | undefined;
  /** The keys that refer to this one. */
  readonly referrers?: readonly Referrer[] | undefined;
}

/** A key that a running replica has declared. */
export interface ListedDeclaredKey extends DeclaredKey {
  /** Its type and limits in words, such as `a whole number, at most 90`. */
  readonly allowed: string;
  /** Whether there is a value at or below it. Otherwise the service uses its own default. */
  readonly isSet: boolean;
}

/** The effective keys of a scope for one combination of profiles, sorted by name. */
export interface KeyTable {
  readonly release: number;
  /** The release that is being rolled out. Its values are listed only once all subscribers get them. */
  readonly rollingOut?: number | undefined;
  readonly keys: readonly EffectiveKey[];
  /** The keys that the running replicas of an application have declared, whether or not they are set. */
  readonly declared?: readonly ListedDeclaredKey[] | undefined;
  /** The feature flags among the keys, and those that code asks for although nobody has defined them. It is absent if there are none. */
  readonly flags?: readonly ListedFlag[] | undefined;
  /** All profiles that have a document in the scope or in its defaults. */
  readonly profiles: readonly string[];
  /** The documents that have no keys to show: plain texts, and those that cannot be decrypted. */
  readonly otherDocuments: readonly string[];
}

/** A key whose value differs between a source and a target, or may differ because it is a secret. */
export interface KeyDifference {
  readonly name: string;
  /** The text in the source. It is absent if the source lacks the key. */
  readonly source?: string | undefined;
  readonly target?: string | undefined;
  /** Set if the two sides divide the name into different steps, so that a program finds the value in different places. */
  readonly isNestedDifferently?: boolean | undefined;
  /** Why the key is promoted only if it is named. */
  readonly heldBack?: 'environment' | 'inherited' | 'removal' | 'secret' | undefined;
  /** The edit that promotes the key. */
  readonly edit: KeyEdit;
  /** Set if the edit has no text yet, because the source must first reveal it. */
  readonly needsReveal?: boolean | undefined;
}

export interface KeyComparison {
  /** The release of the target. Pass it as `expectedRelease` when publishing the edits. */
  readonly release: number;
  readonly differences: readonly KeyDifference[];
}

/** A key, or a line of a plain text, that contains the searched text. */
export interface KeyMatch {
  readonly scope: Scope;
  readonly document: string;
  readonly profile?: string | undefined;
  /** The name of the key. It is absent for a line of a plain text. */
  readonly name?: string | undefined;
  /** The value, shortened to the surroundings of the match, with `{encrypted}` in place of each secret. */
  readonly text: string;
  /** Set if only the release that is being rolled out has this value. */
  readonly isRollingOut?: boolean | undefined;
  /** The keys that refer to this one. */
  readonly referrers?: readonly Referrer[] | undefined;
}

export interface KeyMatches {
  /** The first 1,000 matches. */
  readonly matches: readonly KeyMatch[];
  readonly total: number;
  /** The scopes that are damaged, so that the answer may be incomplete. */
  readonly unreadable: readonly Scope[];
  /** How many secrets were not searched, because the caller may not read them or their key is missing. It is absent if none. */
  readonly unsearchedSecrets?: number | undefined;
}
