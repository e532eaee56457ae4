import { Anchor, Breadcrumbs, Button, Group, Input, Loader, Paper, Switch, Text, TextInput } from '@mantine/core';
import { mdiPlus } from '@mdi/js';
import { useState } from 'react';
import { call } from '../../common/api/call.js';
import type { ZnodeStat } from '../../common/api/types.js';
import { useAction } from '../../common/api/use-action.js';
import { useAnswer } from '../../common/api/use-answer.js';
import { CodeEditor } from '../../common/editor/lazy.js';
import { useLive } from '../../common/live/use-live.js';
import { Form, openForm } from '../../common/ui/form.js';
import { Icon } from '../../common/ui/icon.js';
import { Page } from '../../common/ui/page.js';
import { useUrlState } from '../../common/ui/use-url-state.js';
import classes from './data-page.module.css';
import { childPath, lineage, nameOf, parentOf } from './paths.js';
import { Tree } from './tree.js';
import { ZnodePanel } from './znode-panel.js';

/** These hold configuration, tokens, services and groups, whose loss affects many programs at once. */
const CORRALS_DATA = /^\/(?:corral(?:\/.*)?|services|failover|sharding)$/u;

/** The tree beside the znode that is looked at. */
export function DataPage(): React.JSX.Element {
  const [path, setPath] = useUrlState('path', '/');
  return (
    <Page
      title="Data"
      actions={
        <>
          {path !== '/' && <DeleteButton path={path} onDone={setPath} />}
          <CreateButton parent={path} onDone={setPath} />
        </>
      }
    >
      <div className={classes['columns']}>
        <Paper withBorder className={classes['tree'] ?? ''} visibleFrom="md">
          <Tree selected={path} onSelect={setPath} />
        </Paper>
        <div className={classes['znode']}>
          <Group mb="sm">
            <PathBar path={path} onSelect={setPath} />
          </Group>
          <ZnodePanel key={path} path={path} onSelect={setPath} />
        </div>
      </div>
    </Page>
  );
}

interface CreateProps {
  readonly parent: string;
  readonly onDone: (path: string) => void;
}

/** Opens the form for a new child. */
function CreateButton({ parent, onDone }: CreateProps): React.JSX.Element {
  const open = (): void =>
    openForm(`New znode below ${parent}`, (close) => (
      <CreateForm
        parent={parent}
        onDone={(path) => {
          close();
          onDone(path);
        }}
      />
    ));
  return (
    <Button leftSection={<Icon path={mdiPlus} />} onClick={open}>
      Create
    </Button>
  );
}

function CreateForm({ parent, onDone }: CreateProps): React.JSX.Element {
  const [name, setName] = useState('');
  const [data, setData] = useState('');
  const [sequential, setSequential] = useState(false);
  const { isRunning, problem, run } = useAction(
    () =>
      call('post', '/v1/znodes', {

        body: { path: childPath(parent, name), data, sequential, createParents: true },
      }),
    { done: ({ path }) => `Created ${path}`, onDone: ({ path }) => onDone(path), showsProblem: true },
  );
  return (
    <Form submit="Create" onSubmit={() => run(undefined)} isRunning={isRunning} isValid={name !== ''} problem={problem}>
      <TextInput
        label="Name"
        description="With slashes, missing parents are created too"
        value={name}
        onChange={(event) => setName(event.currentTarget.value)}
        required
        data-autofocus
      />
      <Input.Wrapper label="Data">
        <CodeEditor label="Data" format={/^\s*[[{]/.test(data) ? 'json' : 'text'} value={data} onChange={setData} />
      </Input.Wrapper>
      <Switch
        label="Append a sequence number"
        checked={sequential}
        onChange={(event) => setSequential(event.currentTarget.checked)}
      />
    </Form>
  );
}

interface DeleteProps {
  readonly path: string;
  /** Is given the path above. */
  readonly onDone: (path: string) => void;
}

/** Asks before it deletes, and says how much goes. */
function DeleteButton({ path, onDone }: DeleteProps): React.JSX.Element {
  const stat = useLive('/v1/znodes/watch', { query: { path } }).data?.stat;
  const open = (): void =>
    openForm(`Delete ${path}?`, (close) => (
      <Question
        path={path}
        seen={stat!}
        onDone={(parent) => {
          close();
          onDone(parent);
        }}
      />
    ));
  return (
    <Button variant="default" disabled={stat === undefined} onClick={open}>
      Delete
    </Button>
  );
}

/** `seen` is the znode as the page showed it when the question was opened. Nothing newer is deleted. */
function Question({ path, seen, onDone }: DeleteProps & { readonly seen: ZnodeStat }): React.JSX.Element {
  const [typed, setTyped] = useState('');
  const isCorrals = CORRALS_DATA.test(path);
  const { data, problem, reload } = useAnswer('/v1/znodes/count', { query: { path } });
  const below = data?.descendants ?? 0;
  const deletion = useAction(
    () => call('delete', '/v1/znodes', { query: { path, descendants: below, version: seen.version, changedZxid: seen.changedZxid } }).catch((error: unknown) => {
      // A child may have been added since the count.
      reload();
      throw error;
    }),
    { done: () => `Deleted ${path}`, onDone: () => onDone(parentOf(path)), showsProblem: true },
  );
  if (data === undefined && problem === undefined) return <Loader aria-label="Counting" />;
  return (
    <Form
      submit={below === 0 ? 'Delete' : `Delete ${(below + 1).toLocaleString('en')} znodes`}
      color="red"
      onSubmit={() => deletion.run(undefined)}
      isRunning={deletion.isRunning}
      isValid={data !== undefined && (!isCorrals || typed === path)}
      problem={deletion.problem ?? problem}
    >
      <Text>
        {below === 0
          ? 'It has no children. This cannot be undone.'
          : `${below.toLocaleString('en')} znodes below it are deleted too. This cannot be undone.`}
      </Text>
      {isCorrals && (
        <TextInput label={`Corral keeps its own data here. Type ${path} to delete it`} value={typed} onChange={(event) => setTyped(event.currentTarget.value)} data-autofocus />
      )}
    </Form>
  );
}

/** The path, part by part: each leads to the znode there. */
function PathBar({
  path,
  onSelect,
}: {
  readonly path: string;
  readonly onSelect: (path: string) => void;
}): React.JSX.Element {
  const all = lineage(path);
  return (
    <Breadcrumbs separator="/" separatorMargin={4} aria-label="Path" style={{ flexWrap: 'wrap' }}>
      {all.map((each) =>
        each === path ? (
          <Text key={each} fw={600} style={{ overflowWrap: 'anywhere' }}>
            {path === '/' ? 'root' : nameOf(each)}
          </Text>
        ) : (
          <Anchor key={each} component="button" type="button" onClick={() => onSelect(each)}>
            {each === '/' ? 'root' : nameOf(each)}
          </Anchor>
        ),
      )}
    </Breadcrumbs>
  );
}
