/** Reads corral.yaml, the full form of the configuration. */
import * as yaml from 'yaml';
import { YamlSettings } from '@corral/server-kit';
import type { ConfigurationProblem } from '@corral/primitives';
import { settingsByYamlPath } from './coordinator-settings.js';
import { type Ensemble, parseEnsembleLines } from './ensemble-lines.js';
import type { FileValues } from './file-values.js';
import type { Property } from './properties-file.js';

/** The values and problems of a corral.yaml. An unknown key is a problem here: no other program reads this file. */
export function readCorralYaml(file: string, text: string): FileValues {
  const source = new YamlSettings(yaml, text);
  const groups: yaml.Pair[] = [];
  const takes = (key: string, pair: yaml.Pair): boolean => {
    if (!Object.hasOwn(ENSEMBLE_KEYS, key)) return key === 'platform';
    groups.push(pair);
    return true;
  };
  const paths = [...settingsByYamlPath.keys(), ...Object.keys(ENSEMBLE_KEYS), 'platform'];
  const { problems, values } = source.read(settingsByYamlPath, takes, paths);
  const lines = groups.flatMap((pair) => ensembleLinesOf(source, pair, problems));
  return { file, defaults: {}, values, problems, remarks: [], ensemble: readEnsemble(lines, problems) };
}

/** Maps from numbers to what ZooKeeper writes behind `server.N=`, `group.N=` and `weight.N=`. */
const ENSEMBLE_KEYS: Readonly<Record<string, string>> = { members: 'server', groups: 'group', weights: 'weight' };

function ensembleLinesOf(source: YamlSettings, pair: yaml.Pair, problems: ConfigurationProblem[]): Property[] {
  const key = source.keyOf(pair);
  if (yaml.isMap(pair.value)) {
    return pair.value.items.map((entry) => ({
      key: `${ENSEMBLE_KEYS[key]}.${source.keyOf(entry)}`,
      value: [source.valueOf(entry)].flat().map(String).join(':'),
      line: source.lineOf(entry) ?? 1,
    }));
  }
  const sentence = 'is not a list of members; allowed: lines such as "1: host:2888:3888"';
  if (!source.isEmpty(pair.value)) problems.push({ key, line: source.lineOf(pair), sentence });
  return [];
}

function readEnsemble(lines: readonly Property[], problems: ConfigurationProblem[]): Ensemble {
  const { ensemble, unreadable } = parseEnsembleLines(lines);
  for (const { property, allowed } of unreadable) {
    const sentence = `${JSON.stringify(property.value)}; allowed: ${allowed}`;
    problems.push({ key: property.key, line: property.line, sentence });
  }
  return ensemble;
}
