import { Button, CloseButton, Group, Input, NumberInput, Select, Stack, TagsInput, TextInput } from '@mantine/core';
import { mdiPlus } from '@mdi/js';
import type { Dispatch, SetStateAction } from 'react';
import { Icon } from '../../../common/ui/icon.js';
import { editedValues, type FlagDraft, type RuleRow } from './flag-draft.js';

const OPERATORS = [
  { value: 'is', label: 'is one of' },
  { value: 'starts_with', label: 'starts with' },
  { value: 'ends_with', label: 'ends with' },
];

/** Asks who gets a feature: the users that a rule names, and a share of the others. */
export function AudienceFields({
  draft,
  onChange,
}: {
  readonly draft: FlagDraft;
  readonly onChange: Dispatch<SetStateAction<FlagDraft>>;
}): React.JSX.Element {
  const { rows, share } = draft;
  // Enter changes the values and the typed text in one event, so each change builds on the one before.
  const change = (index: number, fields: Partial<RuleRow>): void =>
    onChange((last) => ({ ...last, rows: last.rows.map((row, i) => (i === index ? { ...row, ...fields } : row)) }));
  // A rule says nothing beside a share of 100 %.
  const add = (): void =>
    onChange({
      ...draft,
      rows: [...rows, { attribute: '', operator: 'is', values: [] }],
      share: share === 100 ? 0 : share,
    });
  return (
    <>
      <Input.Wrapper label="Rules" description="These users always get the feature while it is on">
        <Stack gap="xs" mt={6} align="stretch">
          {rows.map((row, index) => (
            <RuleFields
              key={index}
              row={row}
              onChange={(fields) => change(index, fields)}
              onRemove={() => onChange({ ...draft, rows: rows.filter((each) => each !== row) })}
            />
          ))}
          <Group>
            <Button size="xs" variant="default" leftSection={<Icon path={mdiPlus} />} onClick={add}>
              Add a rule
            </Button>
          </Group>
        </Stack>
      </Input.Wrapper>
      <NumberInput
        label={rows.length === 0 ? 'Share of the users' : 'Share of the other users'}
        description="It counts users, not replicas. Those who have the feature keep it when the share grows"
        value={share}
        onChange={(next) => onChange({ ...draft, share: next })}
        suffix=" %"
        min={0}
        max={100}
        // The field would otherwise turn a mistyped 110 into everyone.
        clampBehavior="none"
        decimalScale={2}
        styles={{ wrapper: { maxWidth: 140 } }}
      />
    </>
  );
}

interface RuleFieldsProps {
  readonly row: RuleRow;
  readonly onChange: (fields: Partial<RuleRow>) => void;
  readonly onRemove: () => void;
}

function RuleFields({ row, onChange, onRemove }: RuleFieldsProps): React.JSX.Element {
  const { attribute, operator, typed = '', values } = row;
  return (
    <Group gap="xs" align="flex-start">
      <TextInput
        aria-label="Attribute"
        placeholder="Attribute, such as tenant"
        value={attribute}
        onChange={(event) => onChange({ attribute: event.currentTarget.value })}
        flex="1 1 150px"
      />
      <Select
        aria-label="Comparison"
        data={OPERATORS}
        value={operator}
        allowDeselect={false}
        onChange={(next) => onChange({ operator: next as RuleRow['operator'] })}
        w={125}
      />
      <Group gap={4} wrap="nowrap" flex="2 1 220px" miw={0}>
        <TagsInput
          aria-label="Values"
          placeholder={values.length === 0 ? 'Values, such as acme' : ''}
          value={[...values]}
          onChange={(next) => onChange({ values: editedValues(values, next) })}
          searchValue={typed}
          onSearchChange={(text) => onChange({ typed: text })}
          isDuplicate={(value, all) => all.includes(value)}
          flex={1}
          miw={0}
        />
        <CloseButton aria-label="Remove the rule" onClick={onRemove} />
      </Group>
    </Group>
  );
}
