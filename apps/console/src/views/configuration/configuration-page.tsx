import { Button, SimpleGrid, TextInput } from '@mantine/core';
import { mdiMagnify, mdiPlus } from '@mdi/js';
import { useLocation } from 'wouter';
import { useMay } from '../../common/access/identity.js';
import { path } from '../../common/api/request.js';
import { useAnswer } from '../../common/api/use-answer.js';
import { Empty } from '../../common/ui/empty.js';
import { openForm } from '../../common/ui/form.js';
import { Icon } from '../../common/ui/icon.js';
import { Page } from '../../common/ui/page.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { useUrlState } from '../../common/ui/use-url-state.js';
import { KeySearch } from './keys/key-search.js';
import { Namespace } from './namespace.js';
import { NewScopeForm } from './new-scope-form.js';
import { useApplications } from './use-applications.js';

const REFRESH_MS = 10_000;

/** All namespaces with their applications. */
export function ConfigurationPage(): React.JSX.Element {
  const [, navigate] = useLocation();
  const [search, setSearch] = useUrlState('search');
  const may = useMay();
  const { data, problem, reload } = useAnswer<{ namespaces: readonly string[] }>('v1/config/namespaces', {
    refreshMs: REFRESH_MS,
  });
  const summaries = useApplications();
  const create = (): void =>
    openForm('New configuration', (close) => (
      <NewScopeForm
        onDone={({ application, namespace }) => {
          close();
          navigate(path`/${namespace}/${application}`);
        }}
      />
    ));
  const button = may('writer') && (
    <Button leftSection={<Icon path={mdiPlus} />} onClick={create}>
      New
    </Button>
  );
  return (
    <Page title="Configuration" actions={button}>
      <ProblemNotice
        problem={data === undefined ? problem : summaries.data === undefined ? summaries.problem : undefined}
        retry={reload}
      />
      {data?.namespaces.length === 0 && (
        <Empty title="No configuration yet" command="corral config set hello/cart currency=EUR">
          Applications reload their configuration while they run. Publish a first release:
        </Empty>
      )}
      {data !== undefined && data.namespaces.length > 0 && (
        <>
          <TextInput
            aria-label="Search applications, keys and values"
            placeholder="Search applications, keys and values"
            leftSection={<Icon path={mdiMagnify} />}
            value={search}
            onChange={(event) => setSearch(event.currentTarget.value)}
            maw={460}
          />
          <SimpleGrid style={{ alignItems: 'start' }} cols={{ base: 1, md: 2 }}>
            {summaries.data !== undefined &&
              data.namespaces.map((namespace) => (
                <Namespace
                  key={namespace}
                  namespace={namespace}
                  applications={summaries.data!.applications.filter((each) => each.namespace === namespace)}
                  search={search.trim().toLowerCase()}
                />
              ))}
          </SimpleGrid>
          <KeySearch text={search.trim()} />
        </>
      )}
    </Page>
  );
}
