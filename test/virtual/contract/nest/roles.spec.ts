/** These suites have a spec of their own, so that CI can leave them to `npm run test:all`. */
import './active.suite.js';
import './roles.suite.js';
