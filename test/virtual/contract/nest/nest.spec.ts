import './active.suite.js';
import './outages.suite.js';
import './roles.suite.js';
