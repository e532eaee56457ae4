import type { KeyComparison, KeyMatches, KeyTable } from '@corral/live-config';
import { FLAG_OPERATORS, FLAG_RULES_MAX, FLAG_TEXT_LENGTH_MAX, limits } from '@corral/live-config/internal';
import { FastPath } from '../input/fast-path.js';
import {
  ChoiceField,
  FlagField,
  FromCommas,
  NameField,
  NamesField,
  NumberField,
  PartField,
  PartsField,
  StepsField,
  TextField,
} from '../input/fields.js';
import type { Feature, Operation } from '../operation.js';
import { anyGrant, theNamespace } from '../subject.js';
import type { KeyExplanation, RevealedKey } from './responses.js';
import { RELEASE_WORK_MS, type Scope, SCOPE_PATH } from './scope.js';

const SEARCH_WORK_MS = 60_000;
const KEY = { description: 'The dotted name of the key', min: 1, max: limits.keyLengthMax, example: 'db.pool' };
const PATH = { description: 'The steps of the name, which may contain dots', optional: true, max: limits.treeDepthMax };
const TEXT = {
  description:
    'The value. Text that replaces a string stays a string, unless it is a boolean or that string is empty. Any other is read as JSON if possible',
  max: limits.documentBytesMax,
  example: '20',
};
const IS_NUMBER = { description: 'The text is read as JSON, even if it replaces a string', optional: true };
const PROFILES = { description: 'Profiles; the last one wins', optional: true, max: limits.profilesMax };

const RULE_TEXT = { min: 1, max: FLAG_TEXT_LENGTH_MAX };
const RULES = { optional: true, max: FLAG_RULES_MAX };

/** Gives a feature to the users with a certain attribute. */
export class FlagRuleDto {
  @TextField({ description: 'A field of the evaluation context', ...RULE_TEXT, example: 'tenant' })
  readonly attribute!: string;

  @ChoiceField({ description: 'How the attribute is compared, as text', choices: FLAG_OPERATORS })
  readonly operator!: (typeof FLAG_OPERATORS)[number];

  @TextField({ description: 'What it is compared with', ...RULE_TEXT, example: 'acme' })
  readonly value!: string;
}

/** A change of a feature flag, which leaves alone whatever it does not name. */
export class FlagStepDto {
  @FlagField({ description: 'Creates the flag, which must not exist yet', optional: true })
  readonly isNew?: boolean;

  @FlagField({ description: 'Switches the flag. A flag that is off keeps its rules and its share', optional: true })
  readonly isOn?: boolean;

  @NumberField({
    description: 'The percentage of the users without a rule who get the feature',
    optional: true,
    min: 0,
    max: 100,
  })
  readonly share?: number;

  @PartsField(() => FlagRuleDto, { description: 'The rules to add', ...RULES })
  readonly add?: readonly FlagRuleDto[];

  @PartsField(() => FlagRuleDto, { description: 'The rules to remove', ...RULES })
  readonly remove?: readonly FlagRuleDto[];
}

/** A change of one key. */
@FastPath()
export class KeyEditDto {
  @TextField(KEY)
  readonly name!: string;

  @StepsField(PATH)
  readonly path?: readonly string[];

  @NameField({ description: 'Changes the value of this profile', optional: true })
  readonly profile?: string;

  @NameField({ description: 'Default: the document that has the key or its section, or else main', optional: true })
  readonly document?: string;

  @TextField({ ...TEXT, optional: true })
  readonly text?: string;

  @ChoiceField({
    description: 'How the text is read, whatever it replaces',
    choices: ['json', 'string'],
    optional: true,
  })
  readonly type?: 'json' | 'string';

  @FlagField(IS_NUMBER)
  readonly isNumber?: boolean;

  @FlagField({
    description: 'Takes the key out, so that an inherited value applies again. Not with text',
    optional: true,
  })
  readonly unset?: boolean;

  @PartField(() => FlagStepDto, {
    description: 'Changes the feature flag flags.NAME. Not with text, document or unset',
    optional: true,
  })
  readonly flag?: FlagStepDto;
}

export class KeysQuery {
  @FromCommas()
  @NamesField(PROFILES)
  readonly profiles?: readonly string[];
}

/** A key of another scope or environment, as that has listed it. */
@FastPath()
export class PortableKeyDto {
  @TextField(KEY)
  readonly name!: string;

  @StepsField(PATH)
  readonly path?: readonly string[];

  @TextField(TEXT)
  readonly text!: string;

  @FlagField({ description: 'The value is a string, although its text is valid JSON', optional: true })
  readonly isString?: boolean;

  @FlagField(IS_NUMBER)
  readonly isNumber?: boolean;

  @NameField({ description: 'The profile that sets the value', optional: true })
  readonly profile?: string;

  @FlagField({ description: 'The value comes from the defaults of its namespace', optional: true })
  readonly isInherited?: boolean;

  @FlagField({ description: 'The value is a secret, and the text only its mask', optional: true })
  readonly isSecret?: boolean;

  @FlagField({ description: 'The key belongs to its environment', optional: true })
  readonly isEnvironmentKey?: boolean;

  @FlagField({ description: 'The key is a shared value of its namespace', optional: true })
  readonly isShared?: boolean;
}

export class CompareKeysDto {
  @PartsField(() => PortableKeyDto, { description: 'The keys of the source', max: limits.keysMax })
  readonly source!: readonly PortableKeyDto[];

  @NamesField(PROFILES)
  readonly profiles?: readonly string[];
}

export class RevealKeyDto {
  @TextField(KEY)
  readonly key!: string;

  @NamesField(PROFILES)
  readonly profiles?: readonly string[];
}

export class ExplainKeyDto extends RevealKeyDto {
  @NameField({
    description: 'Explains the value that this subscriber has, with its profiles and its releases',
    optional: true,
    example: 'web-1',
  })
  readonly instance?: string;
}

export class KeySearchQuery {
  @TextField({ description: 'A part of a name or value; case is ignored', min: 1, max: 256, example: 'db-1' })
  readonly text!: string;

  @NameField({ description: 'Search only this namespace', optional: true })
  readonly namespace?: string;
}

/** The operations that read single keys. `publish` changes them, with its field `edits`. */
export interface KeyOperations {
  readonly keys: Operation<Scope & KeysQuery, KeyTable>;
  readonly compareKeys: Operation<Scope & CompareKeysDto, KeyComparison>;
  readonly explainKey: Operation<Scope & ExplainKeyDto, KeyExplanation>;
  readonly revealKey: Operation<Scope & RevealKeyDto, RevealedKey>;
  readonly searchKeys: Operation<KeySearchQuery, KeyMatches>;
}

export const KEY_OPERATIONS: Feature<KeyOperations>['operations'] = {
  keys: {
    id: 'listKeys',
    summary: 'List the effective keys, with their origins and last changes; secrets are masked',
    http: `GET ${SCOPE_PATH}/keys`,
    input: KeysQuery,
    role: 'reader',
    on: theNamespace,
    workMs: RELEASE_WORK_MS,
  },
  compareKeys: {
    id: 'compareKeys',
    summary: 'Compare the keys of another scope with these, and get the edits that would promote them',
    http: `POST ${SCOPE_PATH}/keys/compare`,
    input: CompareKeysDto,
    role: 'reader',
    on: theNamespace,
    effect: 'reads',
    workMs: RELEASE_WORK_MS,
  },
  explainKey: {
    id: 'explainKey',
    summary:
      'Get the document and the release that set a key, what it overrides, and who refers to it; secrets are masked',
    http: `POST ${SCOPE_PATH}/keys/explain`,
    input: ExplainKeyDto,
    role: 'reader',
    on: theNamespace,
    effect: 'reads',
    workMs: RELEASE_WORK_MS,
  },
  revealKey: {
    id: 'revealKey',
    summary: 'Decrypt a key for editing or promoting; audited',
    http: `POST ${SCOPE_PATH}/keys/reveal`,
    input: RevealKeyDto,
    role: 'reader',
    on: theNamespace,
    viewersMayNot: 'see secrets',
    effect: 'reads',
  },
  searchKeys: {
    id: 'searchKeys',
    summary: 'Search the keys and values that the caller may read; secrets are searched for readers only, and masked',
    http: 'GET /v1/config/search',
    input: KeySearchQuery,
    role: 'reader',
    on: anyGrant,
    workMs: SEARCH_WORK_MS,
    isCancellable: true,
  },
};
