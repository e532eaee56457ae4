import './connection.suite.js';
import './jobs.suite.js';
