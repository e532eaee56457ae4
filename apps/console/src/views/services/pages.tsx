import { Route, Switch } from 'wouter';
import { nameInPath } from '../../common/ui/name-in-path.js';
import { ServicePage } from './service-page.js';
import { ServicesPage } from './services-page.js';

/** `/services` and `/services/{service}`. */
export default function ServicesPages(): React.JSX.Element {
  return (
    <Switch>
      <Route path="/:service">{({ service }) => <ServicePage key={service} service={nameInPath(service)} />}</Route>
      <Route>
        <ServicesPage />
      </Route>
    </Switch>
  );
}
