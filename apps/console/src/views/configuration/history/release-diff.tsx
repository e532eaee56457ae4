import { Skeleton, Stack, Text } from '@mantine/core';
import type { DocumentDiff } from '../../../common/api/types.js';
import { useAnswer } from '../../../common/api/use-answer.js';
import { ProblemNotice } from '../../../common/ui/problem-notice.js';
import { ValueChanges, type ValueChangesProps } from '../publish/value-changes.js';
import { APPLICATION, idOf, type Scope } from '../scope.js';
import classes from './release-diff.module.css';

/** How the documents of two releases differ, line by line or key by key. */
export function ReleaseDiff({
  scope,
  from,
  to,
  only,
  byKey = false,
  titles,
}: {
  readonly scope: Scope;
  readonly from: number;
  readonly to: number;
  /** The id of one document. Default: all. */
  readonly only?: string;
  readonly byKey?: boolean;
  readonly titles?: ValueChangesProps['titles'];
}): React.JSX.Element {
  const { data, problem } = useAnswer(`${APPLICATION}/diff`, { path: scope, query: { from, to } });
  if (problem !== undefined && data === undefined) return <ProblemNotice problem={problem} />;
  if (data === undefined) return <Skeleton h={120} />;
  if (byKey) return <KeyDiffs documents={data.documents} titles={titles} />;
  return (
    <DocumentDiffs documents={data.documents.filter((document) => only === undefined || idOf(document) === only)} />
  );
}

/** Shows the table of the changed keys, and the lines only of those documents in which no key differs, such as plain texts. */
export function KeyDiffs({ documents, titles }: ValueChangesProps): React.JSX.Element {
  const others = documents.filter(({ values }) => values.every(({ path }) => path === ''));
  const hasKeys = others.length < documents.length;
  return (
    <Stack>
      {hasKeys && <ValueChanges documents={documents} titles={titles} />}
      {(others.length > 0 || !hasKeys) && <DocumentDiffs documents={others} />}
    </Stack>
  );
}

export function DocumentDiffs({ documents }: { readonly documents: readonly DocumentDiff[] }): React.JSX.Element {
  if (documents.length === 0) return <Text c="dimmed">The documents are the same.</Text>;
  return (
    <Stack>
      {documents.map((document) => (
        <div key={idOf(document)}>
          <Text size="sm" mb={4}>
            <b>{idOf(document)}</b> {document.kind}
          </Text>
          {document.flags?.map(({ after = 'removed', before, name }) => (
            <Text key={name} size="sm" mb={4} style={{ overflowWrap: 'anywhere' }}>
              Flag <b>{name}</b>: {before === undefined ? after : `${before} → ${after}`}
            </Text>
          ))}
          <pre className={classes['diff']} tabIndex={0}>
            {document.text.split('\n').map((line, i) => (
              <span key={i} data-kind={KINDS[line[0] ?? ''] ?? 'same'}>
                {line}
                {'\n'}
              </span>
            ))}
          </pre>
        </div>
      ))}
    </Stack>
  );
}

const KINDS: Readonly<Record<string, string>> = { '+': 'added', '-': 'removed', '@': 'place' };
