import { Button, Checkbox, Group, NativeSelect, NumberInput, Skeleton, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { useIdentity } from '../../common/access/identity.js';
import { showSecret } from '../../common/access/new-secret.js';
import { call } from '../../common/api/call.js';
import { renewToken } from '../../common/api/token.js';
import type { Role, TokenInfo } from '../../common/api/types.js';
import { useAction } from '../../common/api/use-action.js';
import { useAnswer } from '../../common/api/use-answer.js';
import { type Column, Table } from '../../common/table/table.js';
import { Dot } from '../../common/ui/dot.js';
import { Form, openForm } from '../../common/ui/form.js';
import { RowButton } from '../../common/ui/link.js';
import { Page } from '../../common/ui/page.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { describeTime } from '../../common/ui/time.js';

const COLORS = { valid: 'teal', expiring: 'yellow', expired: 'red' } as const;

const grantsText = ({ grants }: TokenInfo): string =>
  grants
    .map(
      ({ role, ...scopes }) =>
        `${role} on ${Object.entries(scopes)
          .map((pair) => pair.join(' '))
          .join(', ')}`,
    )
    .join('; ');

function expiryText({ expiresAtMs, state }: TokenInfo): string {
  if (expiresAtMs === undefined) return 'never';
  return `${state === 'valid' ? '' : `${state}: `}${new Date(expiresAtMs).toISOString().slice(0, 10)}`;
}

const graceText = ({ earlierSecretUntilMs: untilMs }: TokenInfo): string =>
  untilMs === undefined ? '' : `An earlier secret works until ${describeTime(untilMs)}.`;

function Actions({ name, source }: TokenInfo): React.JSX.Element {
  if (source === 'file')
    return (
      <Text size="sm" c="dimmed">
        in the token file
      </Text>
    );
  return (
    <Group gap="xs" wrap="nowrap">
      <Button
        size="compact-sm"
        variant="default"
        aria-label={`Rotate ${name}`}
        onClick={() => openForm(`Rotate ${name}?`, (close) => <RotateForm name={name} close={close} />, 'lg')}
      >
        Rotate
      </Button>
      <Button
        size="compact-sm"
        variant="default"
        aria-label={`Revoke ${name}`}
        onClick={() => openForm(`Revoke ${name}?`, (close) => <RevokeForm name={name} close={close} />)}
      >
        Revoke
      </Button>
    </Group>
  );
}

const COLUMNS: readonly Column<TokenInfo>[] = [
  {
    name: 'name',
    title: 'Name',
    sortBy: ({ name }) => name,
    cell: (token) => (
      <RowButton
        onClick={() =>
          openForm(token.name, () => (
            <Text>
              {grantsText(token)}. It expires: {expiryText(token)}. {graceText(token)}
            </Text>
          ))
        }
      >
        {token.name}
      </RowButton>
    ),
  },
  {
    name: 'expires',
    title: 'Expires',
    sortBy: ({ expiresAtMs }) => expiresAtMs ?? Number.MAX_SAFE_INTEGER,
    cell: (token) => (
      <Dot color={COLORS[token.state]} title={graceText(token)}>
        {expiryText(token) + (token.earlierSecretUntilMs === undefined ? '' : ', an earlier secret still works')}
      </Dot>
    ),
  },
  {
    name: 'grants',
    title: 'Grants',
    width: '45%',
    isExtra: true,
    cell: (token) => <span title={grantsText(token)}>{grantsText(token)}</span>,
  },
  { name: 'actions', title: 'Actions', width: 195, cell: (token) => <Actions {...token} /> },
];

/** `/tokens`. */
export default function TokensPage(): React.JSX.Element {
  const { data, problem } = useAnswer('/v1/tokens', { refreshMs: 10_000 });
  const issue = (): void => openForm('Issue a token', (close) => <IssueForm close={close} />, 'lg');
  return (
    <Page title="Tokens" actions={data && <Button onClick={issue}>Issue a token</Button>}>
      <ProblemNotice problem={problem} />
      {data === undefined && problem === undefined && <Skeleton h={200} />}
      {data !== undefined && (
        <Table
          label="Tokens"
          rows={data.tokens}
          columns={COLUMNS}
          keyOf={({ name, source }) => `${source} ${name}`}
          textOf={(token) => `${token.name} ${grantsText(token)}`}
          sorting="expires"
        />
      )}
    </Page>
  );
}

const DAY_MS = 86_400_000;
const DAYS_MAX = 99_999;
const ROLES = ['viewer', 'editor', 'reader', 'writer', 'admin'];
const SCOPES = ['namespace', 'services', 'locks', 'failover', 'sharding'];

const EVERYTHING = 'everything';

interface TokenFormProps {
  readonly name: string;
  readonly close: () => void;
}

interface GrantRow {
  readonly role: Role;
  readonly scope: string;
  readonly name: string;
  readonly section: string;
}

const NEW_ROW: GrantRow = { role: 'viewer', scope: 'namespace', name: '', section: '' };

const hasSection = ({ role, scope }: Pick<GrantRow, 'role' | 'scope'>): boolean =>
  role === 'editor' && scope === 'namespace';

/** Such a text would be taken as one name, and the grant would cover nothing. */
const isListOrPattern = ({ name, scope }: GrantRow): boolean => scope !== EVERYTHING && /,|\*./u.test(name);

function IssueForm({ close }: Pick<TokenFormProps, 'close'>): React.JSX.Element {
  const [name, setName] = useState('');
  const [days, setDays] = useState<number | string>('');
  const [rows, setRows] = useState([NEW_ROW]);
  const grants = rows.flatMap(({ name: on, role, scope, section }) =>
    (scope === EVERYTHING ? SCOPES : [scope]).map((each) => ({
      role,
      [each]: scope === EVERYTHING ? '*' : on,
      ...(hasSection({ role, scope }) && section !== '' && { section }),
    })),
  );
  const body = { grants, expiresInMs: days === '' ? undefined : Number(days) * DAY_MS };
  const issue = useAction(() => call('post', '/v1/tokens/{name}', { path: { name }, body }).then(showSecret), {
    done: () => `Issued ${name}`,
    onDone: close,
    showsProblem: true,
  });
  return (
    <Form
      submit="Issue"
      onSubmit={() => issue.run(undefined)}
      onCancel={close}
      isValid={
        name !== '' && rows.every((row) => row.scope === EVERYTHING || (row.name !== '' && !isListOrPattern(row)))
      }
      isRunning={issue.isRunning}
      problem={issue.problem}
    >
      <TextInput
        label="Token name"
        value={name}
        onChange={({ target }) => setName(target.value.trim())}
        data-autofocus
      />
      {rows.map((row, at) => (
        <GrantFields
          key={at}
          row={row}
          onChange={(changed) => setRows(rows.map((each, other) => (other === at ? changed : each)))}
        />
      ))}
      <Group grow>
        <Button variant="default" onClick={() => setRows([...rows, NEW_ROW])}>
          Add a grant
        </Button>
        <Button variant="default" disabled={rows.length === 1} onClick={() => setRows(rows.slice(0, -1))}>
          Remove the last
        </Button>
      </Group>
      <NumberInput
        label="Lifetime in days"
        placeholder="Unlimited"
        value={days}
        onChange={setDays}
        min={1}
        max={DAYS_MAX}
        allowDecimal={false}
        hideControls
      />
    </Form>
  );
}

function GrantFields({
  onChange,
  row,
}: {
  readonly row: GrantRow;
  readonly onChange: (row: GrantRow) => void;
}): React.JSX.Element {
  const isNamespace = row.scope === 'namespace';
  return (
    <Group grow>
      <NativeSelect
        label="Role"
        data={ROLES}
        value={row.role}
        onChange={({ target }) => onChange({ ...row, role: target.value as Role })}
      />
      <NativeSelect
        label="Scope"
        data={[...SCOPES, 'lanes', EVERYTHING]}
        value={row.scope}
        onChange={({ target }) => onChange({ ...row, scope: target.value })}
      />
      <TextInput
        label={isNamespace ? 'Name' : 'Name or prefix'}
        placeholder={isNamespace ? 'shop, shop/pricing or *' : 'orders, shop- or *'}
        value={row.scope === EVERYTHING ? '*' : row.name}
        disabled={row.scope === EVERYTHING}
        error={isListOrPattern(row) && 'Add a grant for each name. A star may stand only at the end of a prefix'}
        onChange={({ target }) => onChange({ ...row, name: target.value.trim() })}
      />
      {hasSection(row) && (
        <TextInput
          label="Only the section"
          placeholder="flags"
          value={row.section}
          onChange={({ target }) => onChange({ ...row, section: target.value.trim() })}
        />
      )}
    </Group>
  );
}

function RotateForm({ close, name }: TokenFormProps): React.JSX.Element {
  const isOwn = useIdentity().name === name;
  const [hasLeaked, setLeaked] = useState(false);
  const body = hasLeaked ? { graceMs: 0 } : {};
  const rotateAndShow = async (): Promise<void> => {
    const issued = await call('post', '/v1/tokens/{name}/rotate', { path: { name }, body });
    if (isOwn) renewToken(issued.token);
    showSecret(issued);
  };
  const rotate = useAction(rotateAndShow, {
    done: () => `Rotated ${name}`,
    onDone: close,
    showsProblem: true,
  });
  return (
    <Form
      submit="Rotate"
      onSubmit={() => rotate.run(undefined)}
      onCancel={close}
      isRunning={rotate.isRunning}
      problem={rotate.problem}
    >
      <Text>The token gets a new secret. The present one keeps working for one day, unless it expires sooner.</Text>
      {isOwn && <Text>You are signed in with this token. This tab continues with the new secret.</Text>}
      <Checkbox
        label="It has leaked: end the present secret now"
        checked={hasLeaked}
        onChange={({ target }) => setLeaked(target.checked)}
      />
    </Form>
  );
}

function RevokeForm({ close, name }: TokenFormProps): React.JSX.Element {
  const revoke = useAction(() => call('delete', '/v1/tokens/{name}', { path: { name } }), {
    done: () => `Revoked ${name}`,
    onDone: close,
    showsProblem: true,
  });
  return (
    <Form
      submit="Revoke"
      color="red"
      onSubmit={() => revoke.run(undefined)}
      onCancel={close}
      isRunning={revoke.isRunning}
      problem={revoke.problem}
    >
      <Text>Every platform rejects the token at once, and its instances and locks end. This cannot be undone.</Text>
    </Form>
  );
}
