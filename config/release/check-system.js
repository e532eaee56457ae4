/** Ends `npm start` on an unsupported system with the server's own message: the `exec` in that script would fail before the server could print it. */

import { requireSupportedSystem } from '../../apps/cli/dist/commands/servers/serve.js';

try {
  requireSupportedSystem();
} catch (error) {
  process.stderr.write(`corral: ${error.message}\n`);
  process.exitCode = 1;
}
