import { TextInput } from '@mantine/core';
import { useState } from 'react';
import { Form } from '../../common/ui/form.js';
import { DEFAULTS, type Scope } from './scope.js';

const faultOf = (name: string): string | false =>
  /[^\w.-]/.test(name.trim()) && 'Use only letters, digits, dots, hyphens and underscores';

/** Asks whose configuration it will be. It exists from its first release on. */
export function NewScopeForm({ onDone }: { readonly onDone: (scope: Scope) => void }): React.JSX.Element {
  const [namespace, setNamespace] = useState('');
  const [application, setApplication] = useState('');
  return (
    <Form
      submit="Continue"
      isValid={namespace.trim() !== '' && !faultOf(namespace) && !faultOf(application)}
      onSubmit={() => onDone({ namespace: namespace.trim(), application: application.trim() || DEFAULTS })}
    >
      <TextInput
        label="Namespace"
        error={faultOf(namespace)}
        description="A team or a product, such as shop"
        value={namespace}
        onChange={(event) => setNamespace(event.currentTarget.value)}
        required
        data-autofocus
      />
      <TextInput
        label="Application"
        error={faultOf(application)}
        description="Without one: defaults for all applications of the namespace"
        value={application}
        onChange={(event) => setApplication(event.currentTarget.value)}
      />
    </Form>
  );
}
