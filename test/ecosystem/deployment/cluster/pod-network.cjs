/**
 * Preloaded into each Node.js process of a pod, in place of a network namespace. It moves the process's sockets to the pod's own address on
 * loopback, and resolves the names of the cluster and no others. So the programs and their manifests run unchanged.
 */
const dns = require('node:dns');
const { readFileSync } = require('node:fs');
const { syncBuiltinESMExports } = require('node:module');
const net = require('node:net');
const os = require('node:os');

const { address, hostName, hostsFile, namespace } = JSON.parse(process.env.STAND_IN_POD);
const OWN = new Set([undefined, '', '0.0.0.0', '::', '127.0.0.1', '::1', 'localhost']);

function resolve(name) {
  if (name === 'localhost' || name === hostName) return address;
  if (net.isIP(name) !== 0) return name;
  const hosts = JSON.parse(readFileSync(hostsFile, 'utf8'));
  const found = hosts[`${name}.${namespace}`] ?? hosts[name.replace(/\.svc(\.cluster\.local)?$/, '')];
  if (found !== undefined) return found;
  throw Object.assign(new Error(`getaddrinfo ENOTFOUND ${name}`), { code: 'ENOTFOUND', hostname: name });
}

dns.promises.lookup = async (name, options) => {
  const found = { address: resolve(name), family: 4 };
  return options?.all ? [found] : found;
};
dns.lookup = (name, options, callback = options) => {
  dns.promises.lookup(name, options).then(
    (found) => process.nextTick(callback, null, ...(options.all ? [found] : [found.address, found.family])),
    (error) => process.nextTick(callback, error),
  );
};

const { listen } = net.Server.prototype;
net.Server.prototype.listen = function (first, ...rest) {
  const callbacks = rest.filter((each) => typeof each === 'function');
  const options =
    typeof first === 'object' ? first : { port: first, host: rest.find((each) => typeof each === 'string') };
  if (Number.isNaN(Number(options.port)) || !OWN.has(options.host)) return listen.call(this, first, ...rest);
  return listen.call(this, { ...options, host: address, ipv6Only: false }, ...callbacks);
};

const { connect } = net.Socket.prototype;
net.Socket.prototype.connect = function (...given) {
  // `net.connect` passes its arguments in one list.
  const [first, ...rest] = Array.isArray(given[0]) ? given[0] : given;
  const options =
    typeof first === 'object' ? first : { port: first, host: rest.find((each) => typeof each === 'string') };
  if (Number.isNaN(Number(options.port)) || options.path) return connect.apply(this, given);
  const isApiServer = String(options.port) === process.env.KUBERNETES_SERVICE_PORT;
  const host = OWN.has(options.host) && !isApiServer ? address : options.host;
  const callbacks = rest.filter((each) => typeof each === 'function');
  return connect.call(this, { ...options, host, localAddress: address }, ...callbacks);
};

os.hostname = () => hostName;
os.networkInterfaces = () => ({ eth0: [{ address, family: 'IPv4', internal: false, netmask: '255.0.0.0' }] });
syncBuiltinESMExports();
