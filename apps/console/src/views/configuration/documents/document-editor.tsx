import { Alert, Button, Group, Skeleton, Stack, Text } from '@mantine/core';
import { useCallback, useState } from 'react';
import { useMay } from '../../../common/access/identity.js';
import { call } from '../../../common/api/call.js';
import { asProblem } from '../../../common/api/problem.js';
import { useAction } from '../../../common/api/use-action.js';
import { useAnswer } from '../../../common/api/use-answer.js';
import type { ValueProblem } from '../../../common/editor/code-editor.js';
import { CodeEditor } from '../../../common/editor/lazy.js';
import { ProblemNotice } from '../../../common/ui/problem-notice.js';
import { ReleaseDiff } from '../history/release-diff.js';
import { APPLICATION, type DocumentKey, idOf, type Scope } from '../scope.js';
import { changesOf, type Draft, isOvertaken, type ListedDocument, useDrafts } from './drafts.js';
import { valueProblems } from './value-problems.js';

/** A document to be looked at or changed. */
export interface DocumentEditorProps {
  readonly scope: Scope;
  readonly release: number;
  readonly document: ListedDocument;
  readonly isEditable: boolean;
}

/** An editor for one document, which marks what the schemas do not allow while it is written. */
export function DocumentEditor({ document, isEditable, release, scope }: DocumentEditorProps): React.JSX.Element {
  const { name, profile, hash } = document;
  const isReleased = hash !== undefined;
  const { drafts, discard, put } = useDrafts(scope);

  const { data, problem } = useAnswer(`${APPLICATION}/documents/{name}`, {
    path: { ...scope, name },
    query: { release, profile },
    isEnabled: isReleased,
  });
  const [revealed, setRevealed] = useState<string>();
  const draft = drafts.get(idOf(document));
  const format = draft?.format ?? data?.format ?? 'yaml';
  const check = useCheck(scope, document, format);
  if (problem !== undefined && data === undefined) return <ProblemNotice problem={problem} />;
  if (isReleased && data === undefined) return <Skeleton h={240} />;
  const current = {
    released: revealed ?? data?.content,
    base: { release, hash },
    ...(data?.encrypted === true && { encrypted: true as const }),
  };
  const drop = (): void => discard(idOf(document));
  // A draft keeps the version that it began on, until its author has seen what changed since.
  const change = (content: string | undefined): void => put({ name, profile, format, ...current, ...draft, content });
  const conflict = draft !== undefined && isOvertaken(draft, document) && (
    <DraftConflict {...{ scope, release, draft }} onKeep={() => put({ ...draft, ...current })} onDiscard={drop} />
  );
  if (draft !== undefined && draft.content === undefined) {
    return (
      conflict || (
        <Alert color="yellow" title={`${name} will be deleted with the next release`}>
          <Button size="xs" variant="default" onClick={drop}>
            Keep it
          </Button>
        </Alert>
      )
    );
  }
  const isMasked = draft === undefined && revealed === undefined && data?.content.includes('{aes-gcm:') === true;
  return (
    <>
      {conflict}
      {isMasked && data.encrypted ? (
        <EncryptedNotice />
      ) : (
        <CodeEditor
          label={`Document ${name}`}
          format={format}
          value={draft?.content ?? current.released ?? ''}
          {...(isEditable && { onChange: change, check })}
        />
      )}
      <Group gap="xs">
        <Text size="xs" c="dimmed" mr="auto">
          {format}
          {data?.encrypted === true && ', encrypted as a whole'}
        </Text>
        {isMasked && <RevealButton {...{ scope, release, document }} onRevealed={setRevealed} />}
        {isEditable && (
          <Button
            size="compact-xs"
            variant="subtle"
            color="red"
            onClick={() => (isReleased ? change(undefined) : drop())}
          >
            Delete the document
          </Button>
        )}
      </Group>
    </>
  );
}

function useCheck(
  scope: Scope,
  { name, profile }: DocumentKey,
  format: Draft['format'],
): (content: string) => Promise<readonly ValueProblem[]> {
  return useCallback(
    async (content) => {
      const tried: Draft = { name, profile, format, content, released: undefined };
      try {
        await call('post', `${APPLICATION}/check`, { path: scope, body: { changes: changesOf([tried]) } });
        return [];
      } catch (error) {
        const problem = asProblem(error);
        // A conflict is no fault of the text.
        return problem.isTemporary || problem.status === 409 ? [] : valueProblems(problem, name);
      }
    },
    [scope, name, profile, format],
  );
}

function RevealButton(
  props: Omit<DocumentEditorProps, 'isEditable'> & { readonly onRevealed: (content: string) => void },
): React.ReactNode {
  const { scope, release, document, onRevealed } = props;
  const { name, profile } = document;
  const may = useMay();
  const { isRunning, run } = useAction(
    () =>
      call('post', `${APPLICATION}/documents/{name}/reveal`, {
        path: { ...scope, name },
        body: { profile, release },
      }),
    { done: () => `Revealed the secrets of ${name}`, onDone: ({ content }) => onRevealed(content) },
  );
  return (
    may('reader', { namespace: scope.namespace }) && (
      <Button size="compact-xs" variant="default" loading={isRunning} onClick={() => run(undefined)}>
        Reveal secrets (audited)
      </Button>
    )
  );
}

const EncryptedNotice = (): React.JSX.Element => (
  <Alert color="gray">
    This document is encrypted as a whole. Reveal it to read or edit it; it stays encrypted when it is published.
  </Alert>
);

interface DraftConflictProps {
  readonly scope: Scope;
  readonly release: number;
  readonly draft: Draft;
  readonly onKeep: () => void;
  readonly onDiscard: () => void;
}

/** Shows what another editor released while a draft was being written. */
function DraftConflict({ scope, release, draft, onKeep, onDiscard }: DraftConflictProps): React.JSX.Element {
  return (
    <Alert color="yellow" title={`${idOf(draft)} has changed since you began to edit it`}>
      <Stack gap="sm">
        <Text size="sm">
          Publishing your draft as it is would undo this change. Copy it into your draft, or discard the draft.
        </Text>
        <ReleaseDiff scope={scope} from={draft.base?.release ?? release - 1} to={release} only={idOf(draft)} />
        <Group gap="xs">
          <Button size="xs" variant="default" onClick={onDiscard}>
            Discard my draft
          </Button>
          <Button size="xs" variant="default" onClick={onKeep}>
            Continue with my draft
          </Button>
        </Group>
      </Stack>
    </Alert>
  );
}
