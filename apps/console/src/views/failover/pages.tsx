import { Route, Switch } from 'wouter';
import { nameInPath } from '../../common/ui/name-in-path.js';
import { FailoverPage } from './failover-page.js';
import { GroupPage } from './group-page.js';

/** `/failover` and `/failover/{group}`. */
export default function FailoverPages(): React.JSX.Element {
  return (
    <Switch>
      <Route path="/:group">{({ group }) => <GroupPage key={group} group={nameInPath(group)} />}</Route>
      <Route>
        <FailoverPage />
      </Route>
    </Switch>
  );
}
