import { Button, Checkbox, Skeleton, Stack, Text } from '@mantine/core';
import { mdiPlus } from '@mdi/js';
import { useMemo } from 'react';
import { useMay } from '../../../common/access/identity.js';
import type { EffectiveKey, KeyTable, ListedFlag } from '../../../common/api/types.js';
import { type Column, Table } from '../../../common/table/table.js';
import { Empty } from '../../../common/ui/empty.js';
import { Icon } from '../../../common/ui/icon.js';
import { RowButton } from '../../../common/ui/link.js';
import { ProblemNotice } from '../../../common/ui/problem-notice.js';
import { useUrlState } from '../../../common/ui/use-url-state.js';
import { openFlagForm } from '../flags/flag-form.js';
import { FlagSwitch, type FlagTarget } from '../flags/flag-switch.js';
import { MASK } from '../leaves.js';
import { idOf, type Scope, subjectOf } from '../scope.js';
import { openPublishForm } from '../publish/publish-form.js';
import { Description, KeyName, KeyTags, KeyValue, LastChange, Line, originOf, Quiet, Tag, Toggle } from './cells.js';
import { type KeyDraft, type KeyDrafts, REMOVE_MARK, useKeyDrafts } from './key-drafts.js';
import { type KeyRow, openKeyForm } from './key-form.js';
import { useKeys } from './use-keys.js';

const textOf = ({ name, released }: KeyRow): string => `${name} ${released?.text ?? ''}`;
const limitsOf = ({ declared }: KeyRow): string | undefined =>
  (declared?.choices ?? declared?.minimum ?? declared?.maximum) === undefined ? undefined : declared?.allowed;
const keyOf = ({ draft, name }: KeyRow): string => (draft === undefined ? `key ${name}` : `draft ${idOf(draft.edit)}`);

/** Shows the effective keys together with the draft. */
export function KeysTab({ scope, revision }: { readonly scope: Scope; readonly revision: string }): React.JSX.Element {
  const mayWrite = useMay()('editor', subjectOf(scope));
  const { data, picker, problem, profiles, reload } = useKeys(scope, revision);
  const drafts = useKeyDrafts(scope);
  const [only, setOnly] = useUrlState('only');
  const rows = useMemo(
    () =>
      rowsOf(data ?? { keys: [] }, [...drafts.entries.values()], profiles).filter(
        ({ draft, released }) => only === '' || draft !== undefined || !released?.isInherited,
      ),
    [data, drafts, only, profiles],
  );
  // The table follows each release by itself.
  const target = useMemo(
    () => ({ scope, release: data?.release ?? 0, mayWrite, onDone: () => undefined }),
    [scope, data, mayWrite],
  );
  const columns = useMemo(
    () =>
      columnsOf(
        {
          open: (row) =>
            row.flag ? openFlagForm(target, row.flag) : openKeyForm({ scope, profiles, table: data!, row }),
          target,
          flip: (key) => flip(scope, data!.release, key),
        },
        mayWrite ? drafts : undefined,
      ),
    [scope, profiles, data, mayWrite, drafts, target],
  );
  if (data === undefined)
    return problem === undefined ? <Skeleton h={240} /> : <ProblemNotice problem={problem} retry={reload} />;
  const filters = (
    <>
      {picker}
      {mayWrite && (
        <Button
          variant="default"
          leftSection={<Icon path={mdiPlus} />}
          onClick={() => openKeyForm({ scope, profiles, table: data })}
        >
          Add key
        </Button>
      )}
      {data.keys.some(({ isInherited }) => isInherited) && (
        <Checkbox
          label="Hide defaults"
          checked={only !== ''}
          onChange={(event) => setOnly(event.currentTarget.checked ? 'own' : '')}
        />
      )}
    </>
  );
  return (
    <Stack gap="sm">
      <ProblemNotice problem={problem} retry={reload} />
      <Table label="Keys" rows={rows} columns={columns} keyOf={keyOf} textOf={textOf} filters={filters} />
      {rows.length === 0 && <Empty title="No keys yet">Add a key here, or paste a whole file under Documents.</Empty>}
      {data.otherDocuments.length > 0 && (
        <Text size="sm" c="dimmed">
          See Documents for {data.otherDocuments.join(', ')}, which cannot be shown as keys.
        </Text>
      )}
    </Stack>
  );
}

/** Properties have no types, so their booleans are strings, and stay strings. */
function flip(scope: Scope, release: number, { name, profile, value }: Flag): void {
  const edit = {
    name,
    profile,
    text: String(!isOn(value)),
    type: typeof value === 'string' ? 'string' : 'json',
  } as const;
  openPublishForm({ scope, release, documents: [], edits: [edit], onDone: () => undefined });
}

type Flag = Pick<EffectiveKey, 'name' | 'profile' | 'value'>;

const isOn = (value: EffectiveKey['value']): boolean => value === true || value === 'true';

/** A declared boolean that is not set has a switch too, if its default is known. */
function flagOf({ declared, name, released }: KeyRow): Flag | undefined {
  if (released !== undefined)
    return [true, false, 'true', 'false'].includes(released.value as boolean) ? released : undefined;
  const hasDefault = declared?.type === 'boolean' && declared.defaultText !== undefined;
  return hasDefault ? { name, value: declared.defaultText === 'true' } : undefined;
}

interface RowActions {
  readonly open: (row: KeyRow) => void;
  readonly flip: (key: Flag) => void;
  readonly target: FlagTarget;
}

/** A change that belongs to no shown key gets a row at the top, so that no part of the draft is out of sight. */
function rowsOf(
  { declared = [], flags = [], keys }: Pick<KeyTable, 'declared' | 'flags' | 'keys'>,
  drafts: readonly KeyDraft[],
  profiles: readonly string[],
): KeyRow[] {
  const seen = drafts.filter(({ edit: { profile } }) => profile === undefined || profiles.includes(profile));
  const byName = new Map(seen.map((draft) => [draft.edit.name, draft]));
  const declaredByName = new Map(declared.map((each) => [each.name, each]));
  const rowOf = (name: string, released?: EffectiveKey): KeyRow => ({
    name,
    released,
    declared: declaredByName.get(name),
    draft: byName.get(name),
  });
  // The parts of a definition make sense only together, so they share one row. A secret needs the form of a key.
  const flagsByName = new Map(flags.filter(({ value }) => value !== MASK).map((flag) => [`flags.${flag.name}`, flag]));
  const shown = new Set<string>();
  const rowsOfKey = (key: EffectiveKey): KeyRow[] => {
    const name = key.name.split('.', 2).join('.');
    const flag = key.isShared ? undefined : flagsByName.get(name);
    if (flag === undefined) return [rowOf(key.name, key)];
    if (shown.has(name)) return [];
    shown.add(name);
    const { changed, isInherited, profile, summary: text } = flag;
    return [{ ...rowOf(name, { ...key, name, text, changed, isInherited, profile }), flag }];
  };
  const rows = [...keys.flatMap(rowsOfKey), ...declared.flatMap(({ isSet, name }) => (isSet ? [] : rowOf(name)))];
  const placed = new Set(rows.map(({ draft }) => draft));
  return [...drafts.filter((draft) => !placed.has(draft)).map((draft) => ({ name: draft.edit.name, draft })), ...rows];
}

/** Without `drafts`, the user may only look. */
function columnsOf({ flip: onFlip, open, target }: RowActions, drafts: KeyDrafts | undefined): Column<KeyRow>[] {
  const fromOf = ({ draft, released }: KeyRow): string =>
    originOf(
      draft ? { document: 'your draft', profile: draft.edit.profile } : (released ?? { document: 'the service' }),
    );
  return [
    {
      name: 'key',
      title: 'Key',
      sortBy: ({ name }) => name,
      cell: (row) => (
        <>
          <RowButton onClick={() => open(row)}>
            <KeyName name={row.name} />
          </RowButton>
          <Description text={row.released?.description ?? row.declared?.description} />
        </>
      ),
    },
    {
      name: 'value',
      title: 'Value',
      cell: (row) => (
        <>
          {row.flag && !row.draft ? (
            <FlagCell flag={row.flag} target={target} />
          ) : (
            <ValueCell {...row} onFlip={drafts && onFlip} />
          )}
          <Description text={limitsOf(row)} />
        </>
      ),
    },
    {
      name: 'from',
      title: 'From',
      width: '14%',
      isExtra: true,
      sortBy: fromOf,
      cell: (row) => <Quiet>{fromOf(row)}</Quiet>,
    },
    {
      name: 'changed',
      title: 'Last change',
      width: '14%',
      isExtra: true,
      sortBy: ({ released }) => -(released?.changed?.atMs ?? 0),
      cell: ({ released }) => released && <LastChange of={released} isStacked />,
    },
    {
      name: 'action',
      title: '',
      width: 64,
      align: 'right',
      isIn: () => drafts !== undefined,
      cell: (row) =>
        row.draft === undefined ? (
          <RowButton onClick={() => open(row)}>Edit</RowButton>
        ) : (
          <RowButton onClick={() => drafts?.discard(row.draft?.edit)}>Undo</RowButton>
        ),
    },
  ];
}

function FlagCell({ flag, target }: { readonly flag: ListedFlag; readonly target: FlagTarget }): React.JSX.Element {
  return (
    <Line>
      <FlagSwitch flag={flag} target={target} />
      <KeyValue text={flag.summary} />
      {flag.stale !== undefined && (
        <Tag color="yellow" title={flag.stale}>
          stale
        </Tag>
      )}
    </Line>
  );
}

function ValueCell({
  onFlip,
  ...row
}: KeyRow & { readonly onFlip: RowActions['flip'] | undefined }): React.JSX.Element {
  const { declared, draft, released } = row;
  const flag = flagOf(row);
  if (draft === undefined)
    return (
      <Line>
        {flag && onFlip && <Toggle aria-label={flag.name} checked={isOn(flag.value)} onChange={() => onFlip(flag)} />}
        <KeyValue text={released?.text ?? declared?.defaultText} />
        {released ? <KeyTags of={released} /> : declared?.defaultText !== undefined && <Tag color="gray">default</Tag>}
      </Line>
    );
  const { text, type, unset } = draft.edit;
  if (unset || text === REMOVE_MARK)
    return (
      <Line>
        <Tag color="red">removed</Tag>
        <KeyValue text={unset ? released?.overrides : undefined} />
      </Line>
    );
  return (
    <Line>
      <Tag color={released ? 'yellow' : 'green'}>{released ? 'changed' : 'new'}</Tag>
      <KeyValue text={draft.isSecret ? MASK : type === 'string' ? JSON.stringify(text) : text} />
    </Line>
  );
}
