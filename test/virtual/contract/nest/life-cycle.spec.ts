import './active.suite.js';
import './declarations.suite.js';
import './life-cycle.suite.js';
import './outages.suite.js';
