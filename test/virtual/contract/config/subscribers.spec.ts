/** These suites have a spec of their own, so that CI can leave them to `npm run test:all`. */
import './acknowledgement.suite.js';
import './judgement.suite.js';
import './nest.suite.js';
import './plain-clients.suite.js';
import './processes.suite.js';
import './recovery.suite.js';
import './routes.suite.js';
import './spring.suite.js';
import './stages.suite.js';
import './webhook-receivers.suite.js';
import './webhook-signals.suite.js';
import './webhooks.suite.js';
