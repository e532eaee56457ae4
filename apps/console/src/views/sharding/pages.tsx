import { Route, Switch } from 'wouter';
import { nameInPath } from '../../common/ui/name-in-path.js';
import { GroupPage } from './group-page.js';
import { GroupsPage } from './groups-page.js';

/** `/sharding` and `/sharding/{group}`. */
export default function ShardingPages(): React.JSX.Element {
  return (
    <Switch>
      <Route path="/:group">{({ group }) => <GroupPage key={group} group={nameInPath(group)} />}</Route>
      <Route>
        <GroupsPage />
      </Route>
    </Switch>
  );
}
