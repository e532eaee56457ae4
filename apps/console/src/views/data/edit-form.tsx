import { Alert, Button, Group } from '@mantine/core';
import { useState } from 'react';
import { call } from '../../common/api/call.js';
import type { ZnodeStat, ZnodeState } from '../../common/api/types.js';
import { useAction } from '../../common/api/use-action.js';
import { CodeEditor } from '../../common/editor/lazy.js';
import { Form } from '../../common/ui/form.js';
import { prettyJson } from './bytes.js';

interface EditFormProps {
  readonly znode: ZnodeState;
  /** This is `undefined` while the znode is deleted. */
  readonly stat: ZnodeStat | undefined;
  readonly initial: string;
  readonly onEnd: () => void;
}

/** Changes the data, on the condition that no other client has changed it since the form was opened. */
export function EditForm({ znode: { path }, stat, initial, onEnd }: EditFormProps): React.JSX.Element {
  const [text, setText] = useState(initial);
  // A znode that was created again has the same version, but never the same zxid.
  const [{ changedZxid, version }, setSeen] = useState(stat!);
  const isOutdated = changedZxid !== stat?.changedZxid;
  const { isRunning, problem, run } = useAction(
    () => call('put', '/v1/znodes/data', { body: { path, data: text, version, changedZxid } }),
    { done: () => `Changed ${path}`, onDone: onEnd, showsProblem: true },
  );
  return (
    <Form
      submit="Save"
      onSubmit={() => run(undefined)}
      onCancel={onEnd}
      isRunning={isRunning}
      isValid={!isOutdated && text !== initial}
      problem={problem}
    >
      {stat === undefined && (
        <Alert color="yellow" title="Another client has deleted the znode">
          Your text is still here.
        </Alert>
      )}
      {stat !== undefined && isOutdated && !isRunning && (
        <Alert color="yellow" title="Another client has changed the data since">
          <Group justify="space-between">
            Your text is still here. Saving it would undo the other change.
            <Button size="xs" variant="default" onClick={() => setSeen(stat)}>
              Allow saving
            </Button>
          </Group>
        </Alert>
      )}
      <CodeEditor
        label={`Data of ${path}`}
        format={prettyJson(initial) === undefined ? 'text' : 'json'}
        value={text}
        onChange={setText}
      />
    </Form>
  );
}
