/**
 * A service already describes its configuration in a class or a schema. Its process *declares* those keys, so that a plan can type a new
 * key and notice a misspelt one, and people can see the keys before anyone has set them.
 *
 * A declaration is only a hint from a reader. It rejects no value, because the subscriber's own validation is the judge. Any reader of the
 * application may write one, so this file bounds whatever it is given. `declaration-store.ts` keeps one znode for each distinct
 * declaration, a subscriber's record names it, and `declared-keys.ts` joins those of the present subscribers.
 */
import { createHash } from 'node:crypto';
import { limits } from '../limits.js';

export const DECLARED_TYPES = ['boolean', 'integer', 'number', 'string', 'array', 'object'] as const;

const BYTES_MAX = 128 * 1024;
const TEXT_LENGTH_MAX = 300;
const CHOICES_MAX = 50;

/** A key that a service reads, with all that lies below it. */
export interface DeclaredKey {
  readonly name: string;
  readonly type?: 'boolean' | 'integer' | 'number' | 'string' | 'array' | 'object' | undefined;
  /** The value that the service uses while the key is not set, as an edit takes it. A secret has none. */
  readonly defaultText?: string | undefined;
  /** @fractional */
  readonly minimum?: number | undefined;
  /** @fractional */
  readonly maximum?: number | undefined;
  /** The only values that are allowed, as an edit takes them. */
  readonly choices?: readonly string[] | undefined;
  readonly description?: string | undefined;
}

export interface Declaration {
  readonly keys: readonly DeclaredKey[];
  /** Whether the process may read other keys too. */
  readonly isPartial?: boolean | undefined;
}

const isText = (value: unknown): value is string => typeof value === 'string' && value.length <= TEXT_LENGTH_MAX;
const numberIn = (value: unknown): number | undefined => (Number.isFinite(value) ? (value as number) : undefined);

/** Keeps what is valid and fits. A declaration that has lost a key is partial. */
export function boundDeclaration(given: unknown): Declaration {
  const { isPartial, keys: all } = Object(given) as Record<string, unknown>;
  const keys: DeclaredKey[] = [];
  let bytes = 0;
  for (const each of Array.isArray(all) ? all : []) {
    const { choices, defaultText, description, maximum, minimum, name, type } = Object(each) as Record<string, unknown>;
    if (typeof name !== 'string' || name === '' || name.length > limits.keyLengthMax) continue;
    const key: DeclaredKey = {
      name,
      type: DECLARED_TYPES.find((known) => known === type),
      defaultText: isText(defaultText) ? defaultText : undefined,
      minimum: numberIn(minimum),
      maximum: numberIn(maximum),
      choices: Array.isArray(choices) && choices.length <= CHOICES_MAX && choices.every(isText) ? choices : undefined,
      description: typeof description === 'string' ? description.slice(0, TEXT_LENGTH_MAX) : undefined,
    };
    bytes += Buffer.byteLength(JSON.stringify(key));
    if (bytes > BYTES_MAX) break;
    keys.push(key);
  }
  return { keys, isPartial: isPartial === true || !Array.isArray(all) || keys.length < all.length };
}

/** Equal declarations have the same id, which is the name of their znode. */
export function encodeDeclaration(declaration: unknown): { readonly id: string; readonly text: string } {
  const text = JSON.stringify(boundDeclaration(declaration));
  return { id: createHash('sha256').update(text).digest('hex').slice(0, 16), text };
}

export const isDeclarationId = (id: unknown): id is string => typeof id === 'string' && /^[\da-f]{16}$/u.test(id);
