import { valueAt } from '../look-up.js';
import { type ConfigValue, isEqualValue, isTree, someValue } from '../tree.js';
import { describeFlag } from './describe.js';
import { isDefinition, settingsOf } from './settings.js';
import type { FlagChange } from './types.js';

/** The empty name stands for a plain value. */
const DESCRIBED_FIELDS = ['', 'state', 'variants', 'defaultVariant', 'targeting'];

/** Returns the flags of a configuration by their names. */
export function flagsIn(values: ConfigValue | undefined): Map<string, ConfigValue> {
  const section = valueAt(values, 'flags');
  const entries = isTree(section) ? Object.entries(section) : [];
  return new Map(entries.filter(([name, value]) => name !== '$evaluators' && value !== null));
}

/** Describes the definitions that differ between two versions of a document. A flag with a secret in it is left out. */
export function flagChangesOf(
  before: ConfigValue | undefined,
  after: ConfigValue | undefined,
  values: readonly { readonly path: string }[],
  isSecret: (value: ConfigValue) => boolean,
): { readonly flags?: FlagChange[] } {
  const paths = values.map(({ path }) => path).filter((path) => path.startsWith('/flags/'));
  if (paths.length === 0) return {};
  const olds = flagsIn(before);
  const news = flagsIn(after);
  const pathsByName = new Map<string, string[]>();
  for (const path of paths) {
    const name = path.split('/')[2]!.replaceAll('~1', '/').replaceAll('~0', '~');
    if (pathsByName.get(name)?.push(path) === undefined) pathsByName.set(name, [path]);
  }
  const flags = [...pathsByName].flatMap(([name, own]): FlagChange[] => {
    const old = olds.get(name);
    const fresh = news.get(name);
    const sides = [old, fresh].filter((side) => side !== undefined);
    if (!sides.some(isDefinition) || sides.some((side) => someValue(side, isSecret))) return [];
    const texts = {
      ...(old !== undefined && { before: describeFlag(old) }),
      ...(fresh !== undefined && { after: describeFlag(fresh) }),
    };
    if (texts.before === texts.after) return [];
    const [was, is] = sides.map(settingsOf);
    const isOnlySwitched =
      was?.names !== undefined && is?.names !== undefined && isEqualValue(was.targeting, is.targeting);
    const isSimple = sides.every((side) => settingsOf(side)?.audience !== undefined);
    const fields = isSimple ? DESCRIBED_FIELDS : isOnlySwitched ? ['state', 'targeting'] : [];
    return [{ name, ...texts, paths: own.filter((path) => fields.includes(path.split('/')[3] ?? '')) }];
  });
  return flags.length === 0 ? {} : { flags };
}
