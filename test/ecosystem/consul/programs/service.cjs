/* global console */
/** service.cjs NAME PORT CLIENT: registers with a TCP check, and serves the greeting and the instances that it watches. */
const { createServer } = require('node:http');

const [name, port, library] = [process.argv[2], Number(process.argv[3]), process.argv[4]];
const Consul = require(library);

const [host, agentPort] = process.env.CONSUL_HTTP_ADDR.split(':');
const consul = new Consul({ host, port: Number(agentPort), defaults: { token: process.env.CONSUL_HTTP_TOKEN } });
const seen = { port };

const watch = (method, options) => consul.watch({ method, options }).on('error', (error) => console.log(error.message));
watch(consul.kv.get, { key: 'config/shop/greeting' }).on('change', ({ Value }) => (seen.greeting = Value));
watch(consul.health.service, { service: 'shop-stock', passing: true }).on('change', (all) => (seen.stock = all.length));

createServer((_request, response) => response.end(JSON.stringify(seen))).listen(port, '127.0.0.1', () => {
  const check = { name: 'port', tcp: `localhost:${port}`, interval: '1s' };
  consul.agent.service.register({ name, id: `${name}-${port}`, port, check });
});
