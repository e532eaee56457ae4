/** Lists the flags among the effective keys of a scope, with what the running programs have reported about them. */
import { type FlagUseRecord, isWanted, summarizeUse } from '../../records/flag-use.js';
import type { KeyLayer } from '../../plan/key-layers.js';
import { MASK } from '../../values/encryption/encrypted-value.js';
import { flagsIn } from '../../values/flags/changes.js';
import { describeFlag } from '../../values/flags/describe.js';
import type { ListedFlag } from '../../values/flags/types.js';
import type { EffectiveKey } from '../../values/keys/types.js';
import { mergeLayers } from '../../values/removals.js';
import type { ConfigValue } from '../../values/tree.js';

export interface FlagListInputs {
  readonly keys: readonly EffectiveKey[];
  /** The layers are in the order of merging. */
  readonly layers: readonly KeyLayer[];
  readonly records: readonly FlagUseRecord[];
  /** Whether the flags that code asks for in vain are listed too. */
  readonly withMissing: boolean;
  readonly nowMs: number;
}

export function listFlags({ keys, layers, nowMs, records, withMissing }: FlagListInputs): ListedFlag[] {
  const partsByName = new Map<string, EffectiveKey[]>();
  for (const key of keys.filter(({ isShared, name }) => name.startsWith('flags.') && isShared !== true)) {
    const name = key.name.split('.')[1]!;
    if (partsByName.get(name)?.push(key) === undefined) partsByName.set(name, [key]);
  }
  const values =
    partsByName.size === 0 ? new Map<string, ConfigValue>() : flagsIn(mergeLayers(layers.map(({ tree }) => tree)));
  const wanted = withMissing ? records.flatMap(({ flags }) => flags.filter((use) => isWanted(use, nowMs))) : [];
  const defined = [...partsByName.keys()].filter((name) => values.has(name));
  const indexed = records.map(({ flags, sinceMs }) => ({
    sinceMs,
    byName: new Map(flags.map((use) => [use.name, use])),
  }));
  const strength = ({ document, isInherited, profile }: EffectiveKey): number =>
    layers.findLastIndex(
      (layer) =>
        layer.document.name === document &&
        layer.document.profile === profile &&
        (isInherited !== true || layer.scope.application === undefined),
    );
  return [...new Set([...defined, ...wanted.map(({ name }) => name)])].sort().map((name) => {
    const parts = partsByName.get(name) ?? [];
    const value = parts.length === 0 ? undefined : masked(values.get(name), parts);
    const { profile } = parts.toSorted((a, b) => strength(b) - strength(a))[0] ?? {};
    const [changed] = parts.flatMap((part) => part.changed ?? []).sort((a, b) => b.atMs - a.atMs);
    return {
      name,
      ...(value !== undefined && { value }),
      summary: value === MASK ? 'encrypted' : describeFlag(value),
      ...(profile !== undefined && { profile }),
      ...(parts.length > 0 && parts.every(({ isInherited }) => isInherited) && { isInherited: true }),
      ...(changed && { changed }),
      ...summarizeUse({ name, value, changed }, indexed, nowMs),
    };
  });
}

/** A layer that is encrypted as a whole is in the clear here, so a flag with any secret is masked whole. */
const masked = (value: ConfigValue | undefined, parts: readonly EffectiveKey[]): ConfigValue | undefined =>
  parts.some(({ isSecret }) => isSecret) ? MASK : value;
