import './connection.suite.js';
import './flag-steps.suite.js';
import './flags.suite.js';
import './job-control.suite.js';
import './jobs.suite.js';
import './lanes.suite.js';
import './namespaces.suite.js';
