import { Route, Switch } from 'wouter';
import { nameInPath } from '../../common/ui/name-in-path.js';
import { HostPage } from './host-page.js';
import { HostsPage } from './hosts-page.js';

/** `/hosts` and `/hosts/{host}`. */
export default function HostsPages(): React.JSX.Element {
  return (
    <Switch>
      <Route path="/:host">{({ host }) => <HostPage key={host} host={nameInPath(host)} />}</Route>
      <Route>
        <HostsPage />
      </Route>
    </Switch>
  );
}
