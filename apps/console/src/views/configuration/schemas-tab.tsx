import { Button, Group, Select, Skeleton, Stack, Text } from '@mantine/core';
import { useState } from 'react';
import { useMay } from '../../common/access/identity.js';
import { call } from '../../common/api/call.js';
import type { Schema } from '../../common/api/types.js';
import { useAction } from '../../common/api/use-action.js';
import { useAnswer } from '../../common/api/use-answer.js';
import { CodeEditor } from '../../common/editor/lazy.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { useUrlState } from '../../common/ui/use-url-state.js';
import { describeOutcome, releaseOrPropose } from './approvals/release-or-propose.js';
import { APPLICATION, type Scope } from './scope.js';

const MERGED = '*';
const TEMPLATE = { type: 'object', properties: {} };

/** The JSON Schemas that releases are validated against: one for the merged values, and one for each document. */
export function SchemasTab({ scope, release }: { readonly scope: Scope; readonly release: number }): React.JSX.Element {
  const { data } = useAnswer(`${APPLICATION}/releases/{release}`, {
    path: { ...scope, release },
    isEnabled: release !== 0,
  });
  const [name, select] = useUrlState('schema', MERGED);
  // An edit outlives the loading of a newer release. It is published against the release that it began on.
  const [edit, setEdit] = useState<Edit>();
  if (release > 0 && data === undefined) return <Skeleton h={240} />;
  const bound = data?.schemas ?? [];
  const names = new Set([MERGED, ...(data?.documents ?? []).map((document) => document.name), ...bound]);
  const labelOf = (each: string): string =>
    `${each === MERGED ? 'Merged values' : each}${bound.includes(each) ? '' : ' (no schema)'}`;
  return (
    <Stack gap="sm">
      <Select
        label="Schema of"
        data={[...names].map((value) => ({ value, label: labelOf(value) }))}
        value={name}
        onChange={(next) => select(next ?? MERGED)}
        disabled={edit !== undefined}
        allowDeselect={false}
        maw={320}
      />
      <SchemaEditor key={name} {...{ scope, release, name, edit, setEdit }} isBound={bound.includes(name)} />
    </Stack>
  );
}

interface Edit {
  readonly text: string;
  readonly base: number;
}

interface SchemaEditorProps {
  readonly scope: Scope;
  readonly release: number;
  readonly name: string;
  readonly isBound: boolean;
  readonly edit: Edit | undefined;
  readonly setEdit: (edit: Edit | undefined) => void;
}

function SchemaEditor({ scope, release, name, isBound, edit, setEdit }: SchemaEditorProps): React.JSX.Element {
  const isEditable = useMay()('admin', { namespace: scope.namespace });
  const route = `${APPLICATION}/schemas/{name}` as const;
  const path = { ...scope, name: name === MERGED ? '_merged' : name };
  const stored = useAnswer(route, { path, isEnabled: isBound, after: release });
  const { isRunning, problem, run } = useAction(
    (schema: Schema | undefined) =>
      schema === undefined
        ? releaseOrPropose(call('delete', route, { path }))
        : releaseOrPropose(call('put', route, { path, body: { schema, expectedRelease: edit?.base } })),
    { done: describeOutcome, onDone: () => setEdit(undefined), showsProblem: true },
  );
  if (isBound && stored.data === undefined)
    return stored.problem ? <ProblemNotice problem={stored.problem} /> : <Skeleton h={240} />;
  if (!isBound && !isEditable) return <Text c="dimmed">There is no schema. Adding one requires the admin role.</Text>;
  const saved = JSON.stringify(isBound ? stored.data : TEMPLATE, undefined, 2);
  const { schema, error } = parse(edit?.text ?? saved);
  const change = (text: string): void => setEdit(text === saved ? undefined : { text, base: edit?.base ?? release });
  return (
    <>
      <CodeEditor
        label={`Schema ${name}`}
        format="json"
        value={edit?.text ?? saved}
        {...(isEditable && { onChange: change })}
      />
      <ProblemNotice problem={problem} />
      {isEditable && (
        <Group justify="flex-end">
          <Text size="sm" c={error === undefined ? 'dimmed' : 'red'} mr="auto">
            {error ?? 'Saving makes a release. The current documents must satisfy the schema.'}
          </Text>
          {edit !== undefined && (
            <Button variant="default" onClick={() => setEdit(undefined)}>
              Discard
            </Button>
          )}
          {isBound && edit === undefined && (
            <Button variant="default" onClick={() => run(undefined)}>
              Remove the schema
            </Button>
          )}
          <Button disabled={edit === undefined || error !== undefined} loading={isRunning} onClick={() => run(schema)}>
            Save the schema
          </Button>
        </Group>
      )}
    </>
  );
}

function parse(text: string): { readonly schema?: Schema; readonly error?: string } {
  try {
    return { schema: JSON.parse(text) as Schema };
  } catch (error) {
    return { error: `Not JSON: ${(error as Error).message}` };
  }
}
