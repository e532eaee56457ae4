/** An xDS-enabled server of plain grpc-js that answers "node". The address is an argument. */
const { Buffer } = require('node:buffer');
const { createRequire } = require('node:module');

const [, , modules, address] = process.argv;
const load = createRequire(`${modules}/`);
const grpc = load('@grpc/grpc-js');
const xds = load('@grpc/grpc-js-xds');
xds.register();

const asIs = (bytes) => bytes;
const server = new xds.XdsServer();
server.register('/test.Pricing/Get', (_call, done) => done(null, Buffer.from('node')), asIs, asIs, 'unary');
server.bindAsync(address, new xds.XdsServerCredentials(grpc.ServerCredentials.createInsecure()), (error) => {
  if (error !== null) throw error;
});
