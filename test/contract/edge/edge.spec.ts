import './bad-input.suite.js';
import './client-retries.suite.js';
import './deadlines.suite.js';
import './edge.suite.js';
import './every-call.suite.js';
import './every-endpoint.suite.js';
import './every-role.suite.js';
import './rebalancing.suite.js';
