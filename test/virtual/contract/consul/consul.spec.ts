import './callers.suite.js';
import './discovery.suite.js';
import './key-indexes.suite.js';
import './key-writes.suite.js';
import './keys.suite.js';
import './registration.suite.js';
