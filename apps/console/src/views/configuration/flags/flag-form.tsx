import { applyFlagStep, type ConfigValue, describeFlag, settingsOf } from '@corral/serving/rules';
import { Alert, Button, Fieldset, Group, Skeleton, Stack, Switch, Text, TextInput } from '@mantine/core';
import { type Dispatch, lazy, type SetStateAction, Suspense, useState } from 'react';
import type { KeyEdit, ListedFlag } from '../../../common/api/types.js';
import { CodeEditor } from '../../../common/editor/lazy.js';
import { Form, openForm } from '../../../common/ui/form.js';
import { MASK } from '../leaves.js';
import { AudienceFields } from './audience-fields.js';
import { draftOf, type FlagDraft, stepOf, valuesOf } from './flag-draft.js';
import { type FlagTarget, publishFlag, valueOf } from './flag-switch.js';

const TryUser = lazy(() => import('./try-user.js'));

/** Opens the form for a flag. Without one, or with one that is not defined, the form creates it. */
export function openFlagForm(target: FlagTarget, flag?: ListedFlag): void {
  const title = flag === undefined ? 'New flag' : `Flag ${flag.name}`;
  const kept = {};
  openForm(title, (close) => <FlagForm target={target} flag={flag} kept={kept} close={close} />, 'lg');
}

/** What the fields ask for. There is no change while they say what is released, or have a fault. */
interface Outcome {
  readonly value?: ConfigValue | undefined;
  readonly change?: Omit<KeyEdit, 'name'> | undefined;
  readonly fault?: string;
}

function outcomeOfFields(released: ConfigValue | undefined, draft: FlagDraft): Outcome {
  if (draft.rows.some((row) => row.attribute.trim() === '' || valuesOf(row).length === 0))
    return { fault: 'Give each rule an attribute and a value, or remove it.' };
  const step = stepOf(released, draft);
  if (Object.keys(step).length === 0) return { value: released };
  try {
    return { value: applyFlagStep(released, step), change: { flag: step } };
  } catch (error) {
    return { fault: `The flag ${(error as Error).message}.` };
  }
}

function outcomeOfJson(released: ConfigValue | undefined, text: string): Outcome {
  try {
    const value = JSON.parse(text) as ConfigValue;
    const isSame = JSON.stringify(value) === JSON.stringify(released);
    return { value, change: isSame ? undefined : { text: JSON.stringify(value), type: 'json' } };
  } catch {
    return { fault: 'This is not JSON. A text needs double quotes.' };
  }
}

const jsonOf = (value: ConfigValue | undefined): string => JSON.stringify(value ?? false, undefined, 2);

interface FlagFormProps {
  readonly target: FlagTarget;
  readonly flag: ListedFlag | undefined;
  /** The plan replaces this form while it is open. The fields are kept here, so that nothing is lost if the user turns back. */
  readonly kept: { name?: string; draft?: FlagDraft; json?: string | undefined };
  readonly close: () => void;
}

function FlagForm({ target, flag, kept, close }: FlagFormProps): React.JSX.Element {
  const released = valueOf(flag);
  const settings = settingsOf(released ?? false);
  const [name, setName] = useState(kept.name ?? flag?.name ?? '');
  const [draft, setDraft] = useState(() => kept.draft ?? draftOf(released));
  const [json, setJson] = useState(kept.json ?? (settings === undefined ? jsonOf(released) : undefined));
  if (released === MASK) return <Text size="sm">This flag is encrypted. Edit its document under Configuration.</Text>;
  const { change, fault, value } =
    json === undefined ? outcomeOfFields(released, draft) : outcomeOfJson(released, json);
  const isBadName = /[."[\]\s]/u.test(name) && flag === undefined;
  const publish = (edit: Omit<KeyEdit, 'name'>): void => {
    Object.assign(kept, { name, draft, json });
    const onDone = (): void => {
      close();
      target.onDone();
    };
    publishFlag({ ...target, onDone }, { name, profile: flag?.profile }, edit);
  };
  const aside = target.mayWrite && (
    <Group gap={0} mr="auto">
      {json === undefined && flag !== undefined && (
        <Button variant="subtle" px="xs" onClick={() => setJson(jsonOf(value ?? released))}>
          Edit as JSON
        </Button>
      )}
      {released !== undefined && flag?.isInherited !== true && (
        <Button variant="subtle" px="xs" onClick={() => publish({ unset: true })}>
          Remove …
        </Button>
      )}
    </Group>
  );
  return (
    <Form
      submit={target.mayWrite ? 'Review …' : 'Close'}
      onSubmit={() => (target.mayWrite ? publish(change!) : close())}
      isValid={!target.mayWrite || (change !== undefined && name !== '' && !isBadName)}
      aside={aside}
    >
      {flag === undefined && (
        <TextInput
          label="Name"
          description="As the code asks for it, such as new-checkout"
          value={name}
          error={isBadName && 'A name cannot contain a dot, a space, a quote or a bracket'}
          onChange={(event) => setName(event.currentTarget.value)}
          required
          data-autofocus
        />
      )}
      {json !== undefined ? (
        <CodeEditor label="Definition" format="json" value={json} {...(target.mayWrite && { onChange: setJson })} />
      ) : (
        <SettingFields
          draft={draft}
          onChange={setDraft}
          isSimple={settings?.audience !== undefined}
          isDisabled={!target.mayWrite}
        />
      )}
      <Alert color={fault === undefined ? 'cyan' : 'yellow'} p="xs" role="status" style={{ overflowWrap: 'anywhere' }}>
        {fault ?? `${change === undefined ? 'The flag is' : 'The flag will be'}: ${describeFlag(value)}`}
      </Alert>
      <Suspense fallback={<Skeleton h={120} />}>
        <TryUser name={name} value={value ?? released ?? false} />
      </Suspense>
    </Form>
  );
}

interface SettingFieldsProps {
  readonly draft: FlagDraft;
  readonly onChange: Dispatch<SetStateAction<FlagDraft>>;
  /** Whether the flag has nothing but simple rules and a share. */
  readonly isSimple: boolean;
  readonly isDisabled: boolean;
}

function SettingFields({ draft, onChange, isSimple, isDisabled }: SettingFieldsProps): React.JSX.Element {
  return (
    <Fieldset variant="unstyled" disabled={isDisabled} miw={0}>
      <Stack>
        <Switch
          label="On"
          description="A flag that is off keeps its rules and its share"
          checked={draft.isOn}
          onChange={(event) => onChange({ ...draft, isOn: event.currentTarget.checked })}
        />
        {!isSimple ? (
          <Text size="sm">This flag has more than simple rules and a share, so those can be edited only as JSON.</Text>
        ) : (
          <AudienceFields draft={draft} onChange={onChange} />
        )}
      </Stack>
    </Fieldset>
  );
}
