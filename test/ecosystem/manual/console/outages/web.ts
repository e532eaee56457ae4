/** A program for `corral run`, whose check fails after a request for `/break`. */
import { createServer } from 'node:http';

let isBroken = false;
createServer(({ url }, response) => {
  isBroken ||= url === '/break';
  response.writeHead(isBroken || url === '/fail' ? 503 : 200).end();
}).listen(Number(process.argv[2]), '127.0.0.1');
