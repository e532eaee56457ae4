/** Local copies of `shop/released`, as the code of each release wrote them. */

/** `shop+released.copy`: release 7, with `state: saved`. 0.1.0b and 0.1.0 wrote the same bytes. */
export const CONFIG_COPIES = {
  '4de507f':
    'corral-config 1 plain fa71755353e5cbd3469ba1a259e6fd7b7c5748a291cfb7b6ec5563e58759fb3f\n{"target":{"namespace":"shop","application":"released","profiles":[]},"state":{"defaults":{"release":0,"documents":[]},"own":{"release":7,"documents":[{"name":"main","format":"yaml","content":"state: saved\\n","hash":"58e6515c1324119068681354131f216528318e2305b770765fda9bca99ae3bf8","sizeBytes":13,"encrypted":false}]},"isCandidate":false},"savedAtMs":1234}',
  'd3729813 and 14f5a8b7':
    'corral-config 2 plain f9bd8d7002420edca3d863b1fb65d76af778e5e178183e7bbff1a1b1371d27ff\n{"namespace":"shop","application":"released","profiles":[],"state":{"defaults":{"release":0,"documents":[]},"own":{"release":7,"documents":[{"name":"main","format":"yaml","content":"state: saved\\n","hash":"58e6515c1324119068681354131f216528318e2305b770765fda9bca99ae3bf8","sizeBytes":13,"encrypted":false}]},"isCandidate":false},"savedAtMs":1234}',
};

/** `shop+released.json` of `corral run --url` in 0.1.0: revision 8.2, with `state: sent`. */
export const PLATFORM_COPY =
  '{"value":{"revision":"8.2","values":{"state":"sent"},"documents":{"main":{"state":"sent"},"motd":"hello"}},"formatVersion":1}';

/** `instances.json` of `corral run` in 0.1.0: the service `released` has the instance `db`. */
export const INSTANCES_COPY =
  '{"value":{"services/released":[{"id":"db","address":"127.0.0.1","port":1,"endpoint":"127.0.0.1:1","weight":1,"tags":[],"metadata":{}}]},"formatVersion":1}';
