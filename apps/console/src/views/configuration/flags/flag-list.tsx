import { Badge, Button, Group, Paper, Skeleton, Stack, Text, TextInput } from '@mantine/core';
import { describeSplit } from '@corral/serving/rules';
import { mdiMagnify, mdiPlus } from '@mdi/js';
import { useMay } from '../../../common/access/identity.js';
import type { ListedFlag } from '../../../common/api/types.js';
import { searchRows } from '../../../common/table/table.js';
import { Ago } from '../../../common/ui/ago.js';
import { Empty } from '../../../common/ui/empty.js';
import { Icon } from '../../../common/ui/icon.js';
import { ProblemNotice } from '../../../common/ui/problem-notice.js';
import { useUrlState } from '../../../common/ui/use-url-state.js';
import { useKeys } from '../keys/use-keys.js';
import { type Scope, subjectOf } from '../scope.js';
import { openFlagForm } from './flag-form.js';
import { type FlagTarget, FlagSwitch } from './flag-switch.js';

/** The rows differ in height, so they are all in the page. The search finds the others. */
const SHOWN_MAX = 200;

/** Shows each flag of a scope in one row, with who has it and how it is used. */
export function FlagList({ scope, revision }: { readonly scope: Scope; readonly revision: string }): React.JSX.Element {
  const mayWrite = useMay()('editor', subjectOf(scope));
  const { data, picker, problem, reload } = useKeys(scope, revision);
  const [search, setSearch] = useUrlState('search');
  if (data === undefined)
    return problem === undefined ? <Skeleton h={240} /> : <ProblemNotice problem={problem} retry={reload} />;
  const { flags = [], release } = data;
  const target = { scope, release, mayWrite, onDone: reload };
  const found = searchRows(flags, search, ({ name, stale, summary }) => `${name} ${summary} ${stale ? 'stale' : ''}`);
  return (
    <Stack gap="sm">
      <ProblemNotice problem={problem} retry={reload} />
      <Group gap="xs">
        <TextInput
          aria-label="Search flags"
          placeholder="Search"
          leftSection={<Icon path={mdiMagnify} />}
          value={search}
          onChange={(event) => setSearch(event.currentTarget.value)}
          w={220}
        />
        {picker}
        {mayWrite && (
          <Button leftSection={<Icon path={mdiPlus} />} onClick={() => openFlagForm(target)}>
            New flag
          </Button>
        )}
      </Group>
      {flags.length === 0 && (
        <Empty title="No flags yet">
          Create one here. A flag that code asks for is listed too, even if nobody has defined it.
        </Empty>
      )}
      <Stack component="ul" aria-label="Flags" gap="xs" p={0} m={0}>
        {found.slice(0, SHOWN_MAX).map((flag) => (
          <FlagRow key={flag.name} flag={flag} target={target} />
        ))}
      </Stack>
      {found.length > SHOWN_MAX && (
        <Text size="sm" c="dimmed">
          These are {SHOWN_MAX} of {found.length} flags. Search for the others.
        </Text>
      )}
    </Stack>
  );
}

function FlagRow({ flag, target }: { readonly flag: ListedFlag; readonly target: FlagTarget }): React.JSX.Element {
  const { changed, isInherited, name, profile, split, stale, summary, usedAtMs, value } = flag;
  const isMissing = value === undefined;
  const action = !target.mayWrite ? 'Show' : isMissing ? 'Create' : 'Edit';
  return (
    <Paper component="li" aria-label={name} withBorder p="sm">
      <Group wrap="nowrap" gap="sm">
        <Group w={32} flex="none">
          <FlagSwitch flag={flag} target={target} />
        </Group>
        <Stack gap={2} flex={1} miw={0} style={{ overflowWrap: 'anywhere' }}>
          <Group gap={6}>
            <Text fw={600} size="sm">
              {name}
            </Text>
            {isInherited && <Note color="gray">from the defaults</Note>}
            {profile !== undefined && <Note color="gray">{`profile ${profile}`}</Note>}
            {stale !== undefined && <Note color="yellow">{`stale: ${stale}`}</Note>}
            {isMissing && <Note color="yellow">not defined</Note>}
          </Group>
          <Text size="sm" lineClamp={3}>
            {isMissing ? 'Code asks for it, and gets its own default' : summary}
          </Text>
          <Text size="xs" c="dimmed">
            {usedAtMs === undefined ? (
              'No use reported'
            ) : (
              <>
                Last used <Ago atMs={usedAtMs} />
              </>
            )}
            {!isMissing && split.length > 0 && ` · Answers: ${describeSplit(split)}`}
            {changed && !changed.mayBeOlder && (
              <>
                {' '}
                · Changed <Ago atMs={changed.atMs} /> by {changed.author}
              </>
            )}
          </Text>
        </Stack>
        {(target.mayWrite || !isMissing) && (
          <Button
            size="xs"
            variant="default"
            flex="none"
            aria-label={`${action} ${name}`}
            onClick={() => openFlagForm(target, flag)}
          >
            {action} …
          </Button>
        )}
      </Group>
    </Paper>
  );
}

const Note = ({ children, color }: { readonly children: string; readonly color: string }): React.JSX.Element => (
  <Badge variant="light" tt="none" size="sm" color={color}>
    {children}
  </Badge>
);
