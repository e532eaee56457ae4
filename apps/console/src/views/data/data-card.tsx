import { Button, Group, SegmentedControl, Stack, Table, Text } from '@mantine/core';
import { useState } from 'react';
import type { ZnodeStat, ZnodeState } from '../../common/api/types.js';
import { CodeEditor } from '../../common/editor/lazy.js';
import { Ago } from '../../common/ui/ago.js';
import { Facts } from '../../common/ui/facts.js';
import { bytesOf, describeSize, hexDump, prettyJson, textOf } from './bytes.js';
import { decode, type Decoded } from './decode.js';

type Form = 'decoded' | 'hex' | 'json' | 'text';

/** The data in the form that says most, and in the others; and the way to change it. */
export function DataCard({ znode, stat, onEdit }: { readonly znode: ZnodeState; readonly stat: ZnodeStat; readonly onEdit: (text: string) => void }): React.JSX.Element {
  const [chosen, setChosen] = useState<Form>();
  const text = textOf(znode);
  const json = text === undefined ? undefined : prettyJson(text);
  const decoded = text === undefined ? undefined : decode(znode.path, text);
  const forms: readonly { readonly value: Form; readonly label: string; readonly has: boolean }[] = [
    { value: 'decoded', label: 'Decoded', has: decoded !== undefined },
    { value: 'json', label: 'JSON', has: json !== undefined },
    { value: 'text', label: 'Text', has: text !== undefined },
    { value: 'hex', label: 'Hex', has: true },
  ];
  const possible = forms.filter(({ has }) => has);
  const form = possible.find(({ value }) => value === chosen)?.value ?? possible[0]!.value;
  return (
    <Stack gap="sm">
      <Group justify="space-between">
        <SegmentedControl
          aria-label="Form"
          size="xs"
          data={possible.map(({ value, label }) => ({ value, label }))}
          value={form}
          onChange={(next) => setChosen(next)}
        />
        <Group gap="sm">
          <Text size="sm" c="dimmed">
            {describeSize(stat.sizeBytes)}, changed <Ago atMs={stat.changedAtMs} />
          </Text>
          {text !== undefined && (
            <Button size="xs" variant="default" onClick={() => onEdit(text)}>
              Edit
            </Button>
          )}
        </Group>
      </Group>
      {form === 'decoded' && decoded !== undefined && <DecodedView decoded={decoded} />}
      {form === 'json' && <CodeEditor label="Data" format="json" value={json ?? ''} />}
      {form === 'text' && (text === '' ? <NoData /> : <CodeEditor label="Data" format="text" value={text ?? ''} />)}
      {form === 'hex' && (stat.sizeBytes === 0 ? <NoData /> : <CodeEditor label="Data" format="text" value={hexDump(bytesOf(znode))} />)}
    </Stack>
  );
}

const NoData = (): React.JSX.Element => <Text c="dimmed">No data.</Text>;

/** What well-known data means, as a table. */
function DecodedView({ decoded: { fields, format, table } }: { readonly decoded: Decoded }): React.JSX.Element {
  return (
    <Stack gap="sm">
      <Text size="sm" c="dimmed">
        {format}
      </Text>
      <Facts facts={fields} />
      {table !== undefined && (
        <Table.ScrollContainer minWidth={560}>
          <Table
            striped
            verticalSpacing={6}
            data={{ head: [...table.columns], body: table.rows.map((row) => [...row]) }}
          />
        </Table.ScrollContainer>
      )}
    </Stack>
  );
}
