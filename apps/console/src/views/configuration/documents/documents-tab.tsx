import type { ScopeStatus } from '@corral/live-config';
import { Loader, NavLink, Stack, Text } from '@mantine/core';
import { useMay } from '../../../common/access/identity.js';
import { Empty } from '../../../common/ui/empty.js';
import { useUrlState } from '../../../common/ui/use-url-state.js';
import { type DocumentKey, idOf, nameOf, type Scope, subjectOf } from '../scope.js';
import { DocumentEditor } from './document-editor.js';
import classes from './documents-tab.module.css';
import { type Draft, useDrafts } from './drafts.js';
import { NewDocumentButton } from './new-document-form.js';
import { useDocuments } from './use-documents.js';

/** The documents of the current release, and an editor for one of them. */
export function DocumentsTab({
  scope,
  status,
}: {
  readonly scope: Scope;
  readonly status: ScopeStatus;
}): React.JSX.Element {
  const { release } = status;
  const may = useMay();
  const mayWrite = may('writer', subjectOf(scope));
  const { drafts, put } = useDrafts(scope);
  const [selected, select] = useUrlState('document');
  const documents = useDocuments(scope, release, drafts);
  const document =
    documents?.find((each) => idOf(each) === selected) ??
    documents?.find(({ profile }) => profile === undefined) ??
    documents?.[0];
  const create = (draft: Draft): void => {
    put({ ...draft, base: { release, hash: undefined } });
    select(idOf(draft));
  };
  if (documents === undefined) return <Loader aria-label="Loading" />;
  if (document === undefined) {
    return (
      <Stack align="center">
        <Empty title="No documents" command={`corral config set ${nameOf(scope)} currency=EUR`}>
          A document is a text in YAML, JSON or properties. Applications see all of them merged.
        </Empty>
        {mayWrite && <NewDocumentButton onCreate={create} taken={documents} />}
      </Stack>
    );
  }
  return (
    <div className={classes['documents']}>
      <Stack gap="xs">
        <nav aria-label="Documents">
          {documents.map((each) => (
            <DocumentLink
              key={idOf(each)}
              document={each}
              draft={drafts.get(idOf(each))}
              isActive={each === document}
              onClick={() => select(idOf(each))}
            />
          ))}
        </nav>
        {mayWrite && <NewDocumentButton onCreate={create} taken={documents} />}
      </Stack>
      <Stack gap="sm" miw={0}>
        <DocumentEditor
          key={`${idOf(document)} ${release}`}
          scope={scope}
          release={release}
          document={document}
          isEditable={mayWrite}
        />
      </Stack>
    </div>
  );
}

function DocumentLink({
  document,
  draft,
  isActive,
  onClick,
}: {
  readonly document: DocumentKey;
  readonly draft: Draft | undefined;
  readonly isActive: boolean;
  readonly onClick: () => void;
}): React.JSX.Element {
  const state =
    draft === undefined
      ? ''
      : draft.content === undefined
        ? 'deleted'
        : draft.released === undefined
          ? 'new'
          : 'changed';
  return (
    <NavLink
      component="button"
      type="button"
      label={document.name}
      description={document.profile === undefined ? undefined : `only for profile ${document.profile}`}
      rightSection={
        <Text size="xs" c="dimmed">
          {state}
        </Text>
      }
      active={isActive}
      onClick={onClick}
    />
  );
}
