/** These functions decide in which scope a key of Consul is stored. Every key has exactly one, whatever its name. */
import type { Scope } from '@corral/live-config';
import { NAME_PATTERN } from '@corral/live-config/internal';

/** Spring reads what all applications share from this context, so its keys belong to the namespace's defaults. */
export const SHARED_CONTEXT = 'application';
/** This application of each namespace holds the keys that name no application, such as `billing/rate`. */
export const LOOSE_APPLICATION = 'consul-keys';
/** This scope holds the keys that name no namespace, such as `foo`. */
export const ROOT_SCOPE = { namespace: 'consul', application: 'root-keys' } as const;

/** Where a key is stored, and how Corral's own subscribers can see its value. */
export interface KeyPlace {
  readonly scope: Scope;
  readonly profile?: string | undefined;
  /** The key stands for the property with this name. Folders and files have none. */
  readonly property?: string | undefined;
  /** The key stands for a whole document. The format of Spring's key `data` depends on its value. */
  readonly file?: 'data' | 'properties' | 'yaml' | undefined;
}

const CONTEXT = /^[^/]*\/(?:([^/,]*)[/,]|([^/,]*)\.(?:ya?ml|properties)[^/,]*$)/su;
const BELOW_CONTEXT = /^(?:,([^/]*))?(?:\/(.*)|\.(ya?ml|properties))$/su;

const validName = (name: string | undefined): string | undefined => (NAME_PATTERN.test(name ?? '') ? name : undefined);
const isRoot = ({ application, namespace }: Scope): boolean =>
  namespace === ROOT_SCOPE.namespace && application === ROOT_SCOPE.application;

/** Whether the scope exists only for keys, so that it inherits no defaults and has no view for Spring. */
export const isLooseScope = (scope: Scope): boolean => scope.application === LOOSE_APPLICATION || isRoot(scope);

/** Returns the namespace that a key or a prefix names before its first slash. */
export const namespaceOfKey = (key: string): string | undefined => validName(/^([^/]*)\//u.exec(key)?.[1]);

export function scopeOfKey(key: string): Scope {
  const namespace = namespaceOfKey(key);
  if (namespace === undefined) return ROOT_SCOPE;
  const [, folder, file] = CONTEXT.exec(key) ?? [];
  const application = validName(folder ?? file);
  if (application === SHARED_CONTEXT) return { namespace };
  const isLoose = application === undefined || isRoot({ namespace, application });
  return { namespace, application: isLoose ? LOOSE_APPLICATION : application };
}

/** Returns what all keys of a scope begin with. Names are stored without it, so that a copy of the scope has keys of its own. */
export function baseOfKeys(scope: Scope): string {
  const { application = SHARED_CONTEXT, namespace } = scope;
  if (isRoot(scope)) return '';
  return application === LOOSE_APPLICATION ? `${namespace}/` : `${namespace}/${application}`;
}

/** Whether a key with this prefix can be stored in the scope. */
export function mayHoldPrefix(scope: Scope, prefix: string): boolean {
  if (scope.application === SHARED_CONTEXT) return false;
  if (isRoot(scope)) return namespaceOfKey(prefix) === undefined;
  const base = baseOfKeys(scope);
  if (base.startsWith(prefix)) return true;
  if (!prefix.startsWith(base)) return false;
  // Once a prefix has named its context, no key below it is stored anywhere else.
  if (/^[^/]*\/[^/,]*[/,]/su.test(prefix)) return isSameScope(scopeOfKey(prefix), scope);
  return isLooseScope(scope) || prefix[base.length] === '.';
}

export const isSameScope = (one: Scope, other: Scope): boolean =>
  one.namespace === other.namespace && one.application === other.application;

export function placeOfKey(key: string): KeyPlace {
  const scope = scopeOfKey(key);
  const name = key.slice(baseOfKeys(scope).length);
  if (isLooseScope(scope)) return { scope, property: propertyOf(name) };
  const [match, profile, path, ending] = BELOW_CONTEXT.exec(name) ?? [];
  if (match === undefined || (profile !== undefined && validName(profile) === undefined)) return { scope };
  if (path === undefined) return { scope, profile, file: ending === 'properties' ? 'properties' : 'yaml' };
  return { scope, profile, property: propertyOf(path), file: path === 'data' ? 'data' : undefined };
}

const propertyOf = (path: string): string | undefined =>
  path === '' || path.endsWith('/') ? undefined : path.replaceAll('/', '.');

/** Tells the format of Spring's key `data` by its first value, because `a=1` is not a YAML map. */
export function guessDataFormat(text: string): 'properties' | 'yaml' {
  const first = text.split(/[\r\n]+/u).find((line) => !/^\s*(?:[#!]|$)/u.test(line)) ?? '';
  return /^\s*[^\s:]+\s*=/u.test(first) ? 'properties' : 'yaml';
}
