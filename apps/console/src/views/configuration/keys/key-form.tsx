import { Button, Group, Select, Stack, Text, Textarea, TextInput } from '@mantine/core';
import { useState } from 'react';
import { useMay } from '../../../common/access/identity.js';
import type { EffectiveKey, KeyEdit, KeyTable, ListedDeclaredKey, ListedFlag } from '../../../common/api/types.js';
import { useAction } from '../../../common/api/use-action.js';
import { Form, openForm, Option } from '../../../common/ui/form.js';
import { MASK } from '../leaves.js';
import { DEFAULTS, type Scope, subjectOf } from '../scope.js';
import { isSecretText } from '../secret-texts.js';
import { describeReferrers, LastChange, withoutQuotes } from './cells.js';
import { ENCRYPT_MARK, type KeyDraft, REMOVE_MARK, SHARED_DOCUMENT, useKeyDrafts } from './key-drafts.js';
import { NO_PROFILES, revealKey } from './use-keys.js';

const CODE = { input: { fontFamily: 'var(--mantine-font-family-monospace)' } };

/** A key that is released, declared by a running replica, or in the draft. */
export interface KeyRow {
  /** Set if the row stands for all the keys of a feature flag. */
  readonly flag?: ListedFlag | undefined;
  readonly name: string;
  readonly released?: EffectiveKey | undefined;
  readonly declared?: ListedDeclaredKey | undefined;
  readonly draft?: KeyDraft | undefined;
}

interface KeyFormProps {
  readonly scope: Scope;
  readonly profiles: readonly string[];
  readonly table: KeyTable;
  /** Without a row, the form adds a key. */
  readonly row?: KeyRow;
}

export function openKeyForm(props: KeyFormProps): void {
  openForm(props.row === undefined ? 'Add a key' : 'Key', (close) => <KeyForm {...props} onDone={close} />, 'lg');
}

const withoutMark = (text: string): string => (text.startsWith(ENCRYPT_MARK) ? text.slice(ENCRYPT_MARK.length) : text);

function editableTextOf(key: EffectiveKey | undefined): string {
  if (key === undefined || key.text === MASK) return '';
  return Array.isArray(key.value) ? JSON.stringify(key.value, undefined, 2) : withoutQuotes(key.text);
}

/** A mask does not tell the type of its value. */
const isPlainString = (key: EffectiveKey | undefined): boolean => typeof key?.value === 'string' && key.text !== MASK;

/** Returns nothing if the form has changed nothing. */
function draftOf(
  edit: KeyEdit & { readonly text: string },
  encrypts: boolean,
  released: EffectiveKey | undefined,
): KeyDraft | undefined {
  if (
    released &&
    !encrypts &&
    edit.type !== 'json' &&
    edit.text === editableTextOf(released) &&
    edit.profile === released.profile
  )
    return undefined;
  // The mark keeps a secret encrypted in any profile. Numbers, flags and references go without it, because they are no secret texts.
  const isMarked =
    encrypts ||
    (released?.text === MASK && !/^(?:-?[\d.]+$|true$|false$|\{unencrypted\}|\{corral:[^}]+\}$)/.test(edit.text));
  const text = isMarked ? ENCRYPT_MARK + withoutMark(edit.text) : edit.text;
  return {
    edit: { ...edit, text, type: isMarked ? 'string' : edit.type },
    isSecret: released?.isSecret === true || text.includes(ENCRYPT_MARK) || isSecretText(edit.name, text),
  };
}

function KeyForm({
  scope,
  profiles,
  table,
  row,
  onDone,
}: KeyFormProps & { readonly onDone: () => void }): React.JSX.Element {
  const mayWrite = useMay()('editor', subjectOf(scope));
  const { discard, put } = useKeyDrafts(scope);
  const earlier = row?.draft?.edit;
  const [typedName, setName] = useState(row?.name ?? '');
  const name = row?.name ?? typedName.trim();
  const released = table.keys.find((key) => key.name === name);
  const declared = table.declared?.find((key) => key.name === name);
  const firstText = released ? editableTextOf(released) : withoutQuotes(declared?.defaultText ?? '');
  const [text, setText] = useState(withoutMark(earlier?.text ?? firstText));
  const [profile, setProfile] = useState((earlier ?? released)?.profile);
  const [encrypts, setEncrypts] = useState(earlier?.text?.startsWith(ENCRYPT_MARK) === true);
  const [isShared, setShared] = useState(earlier?.document === SHARED_DOCUMENT);
  const [isJson, setJson] = useState(earlier?.type === 'json');
  const type = !isPlainString(released) ? undefined : isJson && !encrypts ? 'json' : 'string';
  const finish = (draft: KeyDraft | undefined): void => {
    if (earlier !== undefined) discard(earlier);
    if (draft !== undefined) put({ ...draft, base: row?.draft?.base ?? table.release });
    onDone();
  };
  const place = (released?.isShared ?? isShared) && { document: SHARED_DOCUMENT };
  const save = (): void => finish(draftOf({ name, profile, text, type, ...place }, encrypts, released));
  const fields = (
    <>
      <NameInput name={typedName} onChange={row ? undefined : setName} />
      <KeyDescription text={released?.description ?? declared?.description} />
      {mayWrite && !released?.isSecret && hasOwnInput(declared) ? (
        <DeclaredInput declared={declared} text={text} onChange={setText} />
      ) : (
        <ValueInput
          text={text}
          isString={type === 'string' || encrypts || released?.text === MASK}
          isHidden={released?.text === MASK}
          onChange={mayWrite ? setText : undefined}
        />
      )}
      {released?.isSecret && <RevealButton scope={scope} name={name} profiles={profiles} onRevealed={setText} />}
      {released && <Origin of={released} />}
      {released?.referrers && <Referrers of={released.referrers} />}
    </>
  );
  if (!mayWrite) return <Stack>{fields}</Stack>;
  const remove = row?.released && <RemoveButton of={row.released} table={table} onRemove={finish} />;
  return (
    <Form
      submit="Add to draft"
      onSubmit={save}
      isValid={name !== '' && !isOutOfRange(declared, text) && (text !== '' || !released?.isSecret)}
      aside={remove}
    >
      {fields}
      <ProfileInput known={[...new Set([...table.profiles, ...profiles])]} profile={profile} onChange={setProfile} />
      {type !== undefined && !encrypts && (
        <Option label="Change its type: read the value as JSON" isOn={isJson} set={setJson} />
      )}
      {!released && scope.application === DEFAULTS && (
        <Option label="Shared: applications get it only through {corral:shared:NAME}" isOn={isShared} set={setShared} />
      )}
      {!released?.isSecret && !Array.isArray(released?.value) && (
        <Option label="Secret: store it encrypted" isOn={encrypts} set={setEncrypts} />
      )}
    </Form>
  );
}

const KeyDescription = ({ text }: { readonly text: string | undefined }): React.JSX.Element | null =>
  text ? (
    <Text size="sm" style={{ overflowWrap: 'anywhere' }}>
      {text}
    </Text>
  ) : null;

function NameInput({
  name,
  onChange,
}: {
  readonly name: string;
  readonly onChange: ((name: string) => void) | undefined;
}): React.JSX.Element {
  if (onChange === undefined)
    return (
      <Text ff="monospace" fw={600} style={{ overflowWrap: 'anywhere' }}>
        {name}
      </Text>
    );
  return (
    <TextInput
      label="Name"
      placeholder="server.port"
      value={name}
      onChange={(event) => onChange(event.currentTarget.value)}
      styles={CODE}
      data-autofocus
    />
  );
}

function ValueInput({
  text,
  isHidden,
  isString,
  onChange,
}: {
  readonly text: string;
  readonly isHidden: boolean;
  readonly isString: boolean;
  readonly onChange: ((text: string) => void) | undefined;
}): React.JSX.Element {
  return (
    <Textarea
      label="Value"
      description={
        onChange &&
        `${isString ? 'Text, exactly as you type it' : 'Text, or JSON such as 8080, true or ["a", "b"]. Quotes make "123" a text'}. Shift+Enter begins a new line.`
      }
      placeholder={isHidden ? 'The secret is hidden' : ''}
      value={text}
      readOnly={onChange === undefined}
      onChange={(event) => onChange?.(event.currentTarget.value)}
      onFocus={({ currentTarget }) => text.includes('\n') || currentTarget.select()}
      onKeyDown={(event) => {
        if (event.key !== 'Enter' || event.shiftKey || event.nativeEvent.isComposing || text.includes('\n')) return;
        event.preventDefault();
        event.currentTarget.form?.requestSubmit();
      }}
      styles={CODE}
      spellCheck={false}
      autoComplete="off"
      autosize
      maxRows={16}
      data-autofocus
    />
  );
}

function ProfileInput({
  known,
  profile,
  onChange,
}: {
  readonly known: readonly string[];
  readonly profile: string | undefined;
  readonly onChange: (profile: string | undefined) => void;
}): React.JSX.Element | null {
  if (known.length === 0) return null;
  return (
    <Select
      label="Applies to"
      data={[
        { value: NO_PROFILES, label: 'All profiles that do not override it' },
        ...known.map((value) => ({ value, label: `Only the profile ${value}` })),
      ]}
      value={profile ?? NO_PROFILES}
      onChange={(next) => onChange(next === null || next === NO_PROFILES ? undefined : next)}
      allowDeselect={false}
    />
  );
}

function Origin({ of: key }: { readonly of: EffectiveKey }): React.JSX.Element {
  const { awaitsRestart, document, isEnvironmentKey, isInherited, overrides } = key;
  return (
    <Text size="sm" c="dimmed" lineClamp={6} style={{ overflowWrap: 'anywhere' }}>
      Set in {isInherited ? 'the defaults of the namespace' : `the document ${document}`}, <LastChange of={key} />.
      {isInherited && ' A change here overrides it for this application only.'}
      {key.isShared && ' It is a shared value, which an application gets only by referring to it.'}
      {isEnvironmentKey && ' It belongs to this environment.'}
      {awaitsRestart && ' Some instances apply it only after a restart.'}
      {!isInherited && overrides !== undefined && ` It overrides the value ${withoutQuotes(overrides)}.`}
    </Text>
  );
}

function Referrers({ of: referrers }: { readonly of: NonNullable<EffectiveKey['referrers']> }): React.JSX.Element {
  return (
    <Text size="sm" style={{ overflowWrap: 'anywhere' }}>
      A change also reaches the keys that refer to it: {describeReferrers(referrers)}.
    </Text>
  );
}

function RemoveButton({
  of: { isInherited, name, overrides, profile },
  table,
  onRemove,
}: {
  readonly of: EffectiveKey;
  readonly table: KeyTable;
  readonly onRemove: (draft: KeyDraft) => void;
}): React.JSX.Element {
  const edit = { name, profile, ...(isInherited ? { text: REMOVE_MARK } : { unset: true }) };
  // The mark removes a name with all that is inherited below it, and a logger has both a value and such keys.
  const below = table.keys.filter((key) => isInherited && key.isInherited && key.name.startsWith(`${name}.`)).length;
  return (
    <Button variant="subtle" color="red" px="xs" mr="auto" onClick={() => onRemove({ edit, isSecret: false })}>
      {!isInherited && overrides !== undefined ? 'Remove override' : 'Remove'}
      {below > 0 && ` with the ${below === 1 ? 'key' : `${below} keys`} below it`}
    </Button>
  );
}

function RevealButton({
  scope,
  name,
  profiles,
  onRevealed,
}: Pick<KeyFormProps, 'profiles' | 'scope'> & {
  readonly name: string;
  readonly onRevealed: (text: string) => void;
}): React.JSX.Element | null {
  const may = useMay();
  const { isRunning, run } = useAction(() => revealKey(scope, name, profiles), {
    done: () => `Revealed ${name}`,
    onDone: (text) => onRevealed(withoutMark(withoutQuotes(text))),
  });
  if (!may('reader', subjectOf(scope))) return null;
  return (
    <Group gap="xs">
      <Button size="compact-sm" variant="default" loading={isRunning} onClick={() => run(undefined)}>
        Reveal
      </Button>
      <Text size="xs" c="dimmed">
        Each reveal is audited. A new value is encrypted too.
      </Text>
    </Group>
  );
}

interface DeclaredInputProps {
  readonly declared: ListedDeclaredKey;
  readonly text: string;
  readonly onChange: (text: string) => void;
}

const hasOwnInput = (declared: ListedDeclaredKey | undefined): declared is ListedDeclaredKey =>
  declared?.choices !== undefined || ['boolean', 'integer', 'number'].includes(declared?.type ?? '');

/** A text that is no number passes, because the service may convert one such as `5s` itself. */
function isOutOfRange(declared: ListedDeclaredKey | undefined, text: string): boolean {
  const value = text.trim() === '' ? Number.NaN : Number(text);
  return value < (declared?.minimum ?? -Infinity) || value > (declared?.maximum ?? Infinity);
}

/** Offers the choices of a key, or a number with its limits. The number stays a text, so that no digit is rounded away. */
function DeclaredInput({ declared, onChange, text }: DeclaredInputProps): React.JSX.Element {
  const { allowed, defaultText, type } = declared;
  const choices = type === 'boolean' ? ['true', 'false'] : declared.choices?.map(withoutQuotes);
  const byDefault = defaultText === undefined ? '' : `The service's default is ${withoutQuotes(defaultText)}.`;
  if (choices !== undefined) {
    const data = [...new Set([...choices, ...(text === '' ? [] : [text])])];
    const choose = (next: string | null): void => onChange(next ?? text);
    return (
      <Select label="Value" description={byDefault} data={data} value={text} onChange={choose} allowDeselect={false} />
    );
  }
  return (
    <TextInput
      label="Value"
      description={`It takes ${allowed}. ${byDefault}`}
      error={isOutOfRange(declared, text) && `It must be ${allowed}`}
      value={text}
      onChange={(event) => onChange(event.currentTarget.value)}
      onFocus={({ currentTarget }) => currentTarget.select()}
      autoComplete="off"
      data-autofocus
    />
  );
}
