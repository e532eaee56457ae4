/** A server without Corral code: `node app.js PORT`. It answers with the variable `STATE`. */
import { createServer } from 'node:http';

const [port = ''] = process.argv.slice(2);
const { STATE: state = 'default' } = process.env;
if (state === 'bad') throw new Error('cannot log in');

let isSick = false;
createServer(({ url }, response) => {
  isSick ||= url === '/sick';
  response.writeHead(isSick && url === '/health' ? 503 : 200).end(state);
}).listen(Number(port), '127.0.0.1');

process.on('SIGTERM', () => process.exit(0));
