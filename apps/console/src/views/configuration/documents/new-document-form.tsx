import { Button, SegmentedControl, TextInput } from '@mantine/core';
import { mdiPlus } from '@mdi/js';
import { useState } from 'react';
import type { TextFormat } from '../../../common/editor/locate.js';
import { Form, openForm } from '../../../common/ui/form.js';
import { Icon } from '../../../common/ui/icon.js';
import { type DocumentKey, idOf } from '../scope.js';
import type { Draft } from './drafts.js';

const FORMATS: readonly TextFormat[] = ['yaml', 'json', 'properties', 'text'];
const BEGINNINGS: Readonly<Record<TextFormat, string>> = {
  yaml: '# key: value\n',
  json: '{}\n',
  properties: '',
  text: '',
};

/** Opens the form for a new document. */
export function NewDocumentButton({
  onCreate,
  taken,
}: {
  readonly onCreate: (draft: Draft) => void;
  readonly taken: readonly DocumentKey[];
}): React.JSX.Element {
  const open = (): void =>
    openForm('New document', (close) => (
      <NewDocumentForm
        taken={taken}
        onDone={(draft) => {
          close();
          onCreate(draft);
        }}
      />
    ));
  return (
    <Button variant="default" size="xs" leftSection={<Icon path={mdiPlus} size={14} />} onClick={open}>
      New document
    </Button>
  );
}

/** Asks how a new document is called and written. */
function NewDocumentForm({
  onDone,
  taken,
}: {
  readonly onDone: (draft: Draft) => void;
  readonly taken: readonly DocumentKey[];
}): React.JSX.Element {
  const [name, setName] = useState(taken.length === 0 ? 'main' : '');
  const [profile, setProfile] = useState('');
  const [format, setFormat] = useState<TextFormat>('yaml');
  const key = { name: name.trim(), profile: profile.trim() || undefined };
  const exists = taken.some((each) => idOf(each) === idOf(key));
  const create = (): void => onDone({ ...key, format, content: BEGINNINGS[format], released: undefined });
  return (
    <Form submit="Continue" isValid={key.name !== '' && !exists} onSubmit={create}>
      <TextInput
        label="Name"
        error={exists && 'A document of this name exists'}
        value={name}
        onChange={(event) => setName(event.currentTarget.value)}
        required
        data-autofocus
      />
      <TextInput
        label="Profile"
        description="Only instances with this profile see it, such as production"
        value={profile}
        onChange={(event) => setProfile(event.currentTarget.value)}
      />
      <SegmentedControl aria-label="Format" data={[...FORMATS]} value={format} onChange={(next) => setFormat(next)} />
    </Form>
  );
}
