/**
 * Corral stores only the hash of a token, so a secret that its owner has not copied is lost. The secret is therefore shown above the whole
 * console, whatever has become of the form that asked for it and of the sign-in, until the person says that it is stored.
 */
import { Checkbox, Modal, Text } from '@mantine/core';
import { useEffect, useState, useSyncExternalStore } from 'react';
import type { IssuedToken } from '../api/types.js';
import { inEnvironment } from '../environment.js';
import { Command } from '../ui/command.js';
import { Form } from '../ui/form.js';

/** This is above the forms. */
const Z_INDEX = 300;

const listeners = new Set<() => void>();
let unseen: readonly IssuedToken[] = [];

function setUnseen(tokens: readonly IssuedToken[]): void {
  unseen = tokens;
  for (const listener of listeners) listener();
}

export const showSecret = (issued: IssuedToken): void => setUnseen([...unseen, issued]);

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

export function NewSecret(): React.JSX.Element | null {
  const issued = useSyncExternalStore(subscribe, () => unseen[0]);
  return issued === undefined ? null : <SecretDialog key={issued.token} issued={issued} />;
}

function SecretDialog({ issued: { name, token } }: { readonly issued: IssuedToken }): React.JSX.Element {
  const [isStored, setStored] = useState(false);
  useEffect(() => {
    const askFirst = (event: Event): void => event.preventDefault();
    addEventListener('beforeunload', askFirst);
    return () => removeEventListener('beforeunload', askFirst);
  }, []);
  const title = inEnvironment(`The token ${name}`);
  return (
    <Modal opened onClose={() => undefined} withCloseButton={false} title={title} size="lg" zIndex={Z_INDEX}>
      <Form submit="Done" onSubmit={() => setUnseen(unseen.slice(1))} isValid={isStored}>
        <Text>Copy the token now. Corral stores only its hash, and cannot show it again.</Text>
        <Command>{token}</Command>
        <Checkbox label="I have stored it" checked={isStored} onChange={({ target }) => setStored(target.checked)} />
      </Form>
    </Modal>
  );
}
