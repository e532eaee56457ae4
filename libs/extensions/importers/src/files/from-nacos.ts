import { valueAt } from '@corral/live-config/internal';
import { ImportError } from '../import-error.js';
import { formatOf, FORMATS } from './format-of.js';
import { type SourceFile, stemOf } from './imported-document.js';
import { type Content, contentOf, inLayers, noteOn, type Part, some, type Source } from './source.js';
import { unconditionalYaml } from './spring-documents.js';
import { placesOf } from './spring-names.js';

const DEFAULT_GROUP = 'DEFAULT_GROUP';
const METADATA_FILE = '.metadata.yml';

export interface NacosOptions {
  readonly applications?: readonly string[] | undefined;
  readonly group?: string | undefined;
}

interface Metadata {
  readonly dataId: string;
  readonly group: string;
  readonly type?: string;
}

/**
 * The unpacked export of Nacos's console: `<group>/<data id>`, where a data id is `web`, `web.yaml`, or `web-eu.yaml` for a profile, each
 * overriding the one before, as Spring Cloud Alibaba reads them. The group becomes the name of the document.
 * @throws ImportError if an application is in several groups: a client reads only one
 */
export function fromNacos(files: readonly SourceFile[], { applications, group: wanted }: NacosOptions = {}): Source {
  const metadata = metadataOf(files);
  const entries = files
    .flatMap((file) => {
      const [, group, dataId] = /^([^/.][^/]*)\/([^/.][^/]*)$/u.exec(file.path) ?? [];
      if (group === undefined || dataId === undefined || (wanted ?? group) !== group) return [];
      const type = metadata.find((entry) => entry.dataId === dataId && entry.group === group)?.type;
      // The type is only a hint for the console's editor. Clients go by the ending.
      const format = formatOf(dataId) === 'text' ? (FORMATS.find((each) => each === type) ?? 'text') : formatOf(dataId);
      return [{ group, dataId, stem: stemOf(dataId), format, file }];
    })
    .sort((a, b) => Number(a.stem !== a.dataId) - Number(b.stem !== b.dataId))
    .map(({ file, ...entry }) => ({
      ...entry,
      path: file.path,
      contents: (): Content[] =>
        entry.format === 'yaml'
          ? unconditionalYaml(file.text, file.path)
          : [contentOf(entry.format, file.text, file.path)],
    }));
  const places = placesOf(
    entries.map(({ stem }) => stem),
    { applications },
  );
  const placed = entries.flatMap((entry) => {
    const place = places.get(entry.stem);
    return place === undefined ? [] : [{ ...entry, ...place }];
  });
  for (const { application, group, profile, path, format, dataId, stem } of placed) {
    const groups = new Set(placed.filter((other) => other.application === application).map((other) => other.group));
    if (groups.size > 1)
      throw new ImportError(
        `${stem} is in the groups ${some([...groups])}, and a client reads only one; import one with --group`,
      );
    const twin = placed.find(
      (other) =>
        other.group === group &&
        other.stem === stem &&
        other.profile === profile &&
        ![dataId, stem].includes(other.dataId),
    );
    if (twin !== undefined && dataId !== stem && format !== 'text' && twin.format !== 'text') {
      throw new ImportError(
        `a client reads either ${path} or ${twin.path}; remove the one that is not in use from the export`,
      );
    }
  }
  const parts = placed.flatMap(({ application, contents, group, profile }) =>
    contents().map((content): Part => ({
      ...content,
      application,
      profiles: [profile],
      name: group === DEFAULT_GROUP ? 'main' : group,
    })),
  );
  const skipped = entries.filter(({ stem }) => places.get(stem) === undefined).map(({ path }) => path);
  const notes = [
    ...noteOn(
      'imported as plain text, without values',
      placed.filter(({ format }) => format === 'text').map(({ path }) => path),
    ),
    ...noteOn('skipped data ids of other applications', skipped),
  ];
  return { parts, served: inLayers(parts), skipped, notes };
}

/** The older export format has no such file, and no types. */
function metadataOf(files: readonly SourceFile[]): readonly Metadata[] {
  const text = files.find(({ path }) => path === METADATA_FILE)?.text ?? '';
  // Some versions begin with the name of their Java class, as a tag.
  const entries = valueAt(contentOf('yaml', text.replace(/^!!\S+/u, ''), METADATA_FILE).value, 'metadata');
  return Array.isArray(entries) ? (entries as Metadata[]) : [];
}
