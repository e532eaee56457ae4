/** These suites have a spec of their own, so that CI can leave them to `npm run test:all`. */
import './dns-aliases.suite.js';
import './faults.suite.js';
import './mesh-rules.suite.js';
import './mesh-versions.suite.js';
import './named-ports.suite.js';
import './processes.suite.js';
import './restarts.suite.js';
import './restored.suite.js';
import './rotation.suite.js';
import './stops.suite.js';
import './xds.suite.js';
