import { Button, Text } from '@mantine/core';
import { isOvertaken, useDocuments, useDrafts } from '../documents/drafts.js';
import { useKeyDrafts } from '../keys/key-drafts.js';
import { idOf, type Scope } from '../scope.js';
import { ActionBar } from './action-bar.js';
import { openPublishForm } from './publish-form.js';

/** Offers to publish the changed keys and documents as one release. Nothing is shown without a change. */
export function DraftBar({
  scope,
  release,
}: {
  readonly scope: Scope;
  readonly release: number;
}): React.JSX.Element | null {
  const texts = useDrafts(scope);
  const keys = useKeyDrafts(scope);
  const documents = useDocuments(scope, release, texts.drafts);
  const count = texts.drafts.size + keys.entries.size;
  if (count === 0) return null;
  const overtaken = documents?.filter((each) => isOvertaken(texts.drafts.get(idOf(each)), each)).map(idOf);
  const discard = (): void => {
    texts.discard();
    keys.discard();
  };
  const edits = [...keys.entries.values()].map(({ edit }) => edit);
  const names = [...edits.map(({ name }) => name), ...[...texts.drafts.keys()].map((id) => `the document ${id}`)];
  return (
    <ActionBar label="Draft">
      <Button
        disabled={overtaken?.length !== 0}
        onClick={() =>
          openPublishForm({
            scope,
            release,
            documents: [...texts.drafts.values()],
            edits,
            isBehind: [...keys.entries.values()].some(({ base }) => base !== release),
            onDone: discard,
          })
        }
      >
        Publish {count === 1 ? 'the change' : `${count} changes`} …
      </Button>
      <Button variant="default" onClick={discard}>
        Discard
      </Button>
      <Text size="sm" c="dimmed" flex="1 1 240px" lineClamp={2} style={{ overflowWrap: 'anywhere' }}>
        {(texts.isVolatile || keys.isVolatile) && 'A reload loses secrets and very large documents. '}
        {overtaken?.length
          ? `To publish, first review the newer changes of ${overtaken.join(', ')} under Documents.`
          : `Not published yet: ${names.join(', ')}`}
      </Text>
    </ActionBar>
  );
}
