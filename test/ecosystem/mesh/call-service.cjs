/** Calls a service until it is stopped, and prints each answer as a line. Plain grpc-js; the target and the host name are arguments. */
const { Buffer } = require('node:buffer');
const { createRequire } = require('node:module');
const { setTimeout: delay } = require('node:timers/promises');

const [, , modules, target, authority] = process.argv;
const load = createRequire(`${modules}/`);
const grpc = load('@grpc/grpc-js');
const xds = load('@grpc/grpc-js-xds');
xds.register();

const options = authority === undefined ? {} : { 'grpc.default_authority': authority };
const plain = grpc.credentials.createInsecure();
const client = new grpc.Client(target, process.env.XDS_TLS ? new xds.XdsChannelCredentials(plain) : plain, options);
const asIs = (bytes) => bytes;

function call() {
  return new Promise((resolve) => {
    const deadline = Date.now() + 10_000;
    client.makeUnaryRequest('/test.Pricing/Get', asIs, asIs, Buffer.alloc(0), { deadline }, (error, answer) => {
      resolve(error === null ? answer.toString() : `failed: ${error.message}`);
    });
  });
}

void (async () => {
  for (;;) {
    process.stdout.write(`${await call()}\n`);
    await delay(Number(process.env.CALL_PAUSE_MS ?? 2));
  }
})();
