import type { TokenInfo, TokenList } from '@corral/platform/internal';
import { Button, Group, Skeleton, Text } from '@mantine/core';
import { useAnswer } from '../../common/api/use-answer.js';
import { type Column, Table } from '../../common/table/table.js';
import { Dot } from '../../common/ui/dot.js';
import { openForm } from '../../common/ui/form.js';
import { RowButton } from '../../common/ui/link.js';
import { Page } from '../../common/ui/page.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { IssueForm, RevokeForm, RotateForm } from './token-forms.js';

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
      <RowButton onClick={() => openForm(token.name, () => <Text>{grantsText(token)}</Text>)}>{token.name}</RowButton>
    ),
  },
  {
    name: 'expires',
    title: 'Expires',
    sortBy: ({ expiresAtMs }) => expiresAtMs ?? Number.MAX_SAFE_INTEGER,
    cell: (token) => <Dot color={COLORS[token.state]}>{expiryText(token)}</Dot>,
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
  const { data, problem } = useAnswer<TokenList>('v1/tokens', { refreshMs: 10_000 });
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
