import './roles.suite.js';
