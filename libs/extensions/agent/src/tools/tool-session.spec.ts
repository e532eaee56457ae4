import { expect, it } from '@jest/globals';
import { ToolSession } from './tool-session.js';

it('takes a refusal for one although the end of the reply arrives with it', async () => {
  const script = 'read command; read end; printf "BUSY running a script\\n%s\\n" "$end"; read more';
  const session = new ToolSession(
    { program: 'sh', args: ['-c', script], env: {} },
    { echo: (text) => text, isBroken: (stdout) => stdout.startsWith('BUSY ') },
  );
  const reply = session.ask('INFO', new AbortController().signal).finally(() => session.close());
  await expect(reply).rejects.toThrow('BUSY running a script');
});
