import './callers.suite.js';
import './discovery.suite.js';
import './keys.suite.js';
import './registration.suite.js';
