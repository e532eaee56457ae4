import { Route, Switch } from 'wouter';
import { HostPage } from './host-page.js';
import { HostsPage } from './hosts-page.js';

/** `/hosts` and `/hosts/{host}`. */
export default function HostsPages(): React.JSX.Element {
  return (
    <Switch>
      {/* The router leaves the colons of an IPv6 address encoded. */}
      <Route path="/:host">{({ host }) => <HostPage key={host} host={host.replaceAll('%3A', ':')} />}</Route>
      <Route>
        <HostsPage />
      </Route>
    </Switch>
  );
}
