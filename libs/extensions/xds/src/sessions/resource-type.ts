/** The kinds of resources, in the order in which a proxy has to get new ones: what a resource refers to comes before it. */
export const RESOURCE_TYPES = ['secret', 'cluster', 'endpoints', 'listener', 'routes'] as const;

/** A kind of resource. */
export type ResourceType = (typeof RESOURCE_TYPES)[number];

const TYPE_URLS: Readonly<Record<ResourceType, string>> = {
  secret: 'type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.Secret',
  cluster: 'type.googleapis.com/envoy.config.cluster.v3.Cluster',
  endpoints: 'type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment',
  listener: 'type.googleapis.com/envoy.config.listener.v3.Listener',
  routes: 'type.googleapis.com/envoy.config.route.v3.RouteConfiguration',
};

/** Returns the type URL by which xDS names a kind of resource. */
export function typeUrlOf(type: ResourceType): string {
  return TYPE_URLS[type];
}

/** The kind that a type URL names; `undefined` for others. */
export function resourceTypeOf(typeUrl: string): ResourceType | undefined {
  return RESOURCE_TYPES.find((type) => TYPE_URLS[type] === typeUrl);
}

/** Whether a proxy may ask for all resources of this kind, and treats the list in a state-of-the-world answer as complete. */
export function isListedWhole(type: ResourceType): boolean {
  return type === 'cluster' || type === 'listener';
}
