// A service starts before its first release, and polls its values instead of handling a change.
// Sees (quick): undefined; 19; 21
import { connect } from '@corral/sdk';
import { name, publish, see, until } from './kit.mjs';

const corral = await connect();
const config = await corral.config(`shop/${name}`);
see(String(config.current.vat));
for (const vat of [19, 21]) {
  await publish(corral, 'yaml', `vat: ${vat}`);
  await until(() => config.current.vat === vat);
  see(config.current.vat);
}
await corral.close();
