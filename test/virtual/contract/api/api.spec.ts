import './every-operation.suite.js';
import './handles.suite.js';
import './same-everywhere.suite.js';
import './pipelines.suite.js';
import './link.suite.js';
import './slow-link.suite.js';
import './streams.suite.js';
