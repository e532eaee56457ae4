import {
  type AxiosLike,
  Connection,
  type CorralOptions,
  Discovery,
  RoleHolders,
  routeAxios,
  routeFetch,
  ServiceRoutes,
} from '@corral/sdk/internal';
import { Inject, Injectable, type OnApplicationShutdown, type OnModuleInit } from '@nestjs/common';
import { DiscoveryService } from '@nestjs/core';
import { OPTIONS_IN_FORCE } from '../corral-options.js';
import { isForeignClass } from '../foreign-classes.js';

/**
 * Sends HTTP requests by service name, and for `http://GROUP.active/…` to the active of a failover group. Every host
 * without a dot or a port is a service. From `onModuleInit` on, every `HttpService` of
 * @nestjs/axios resolves these names too.
 *
 * @example
 * ```ts
 * import { ServiceHttp } from '@corral/nest';
 * import { Injectable } from '@nestjs/common';
 *
 * @Injectable()
 * class Shop {
 *   constructor(private readonly http: ServiceHttp) {}
 *
 *   price() {
 *     return this.http.fetch('http://pricing/price');
 *   }
 * }
 * ```
 */
@Injectable()
export class ServiceHttp implements OnModuleInit, OnApplicationShutdown {
  readonly #routes: ServiceRoutes;
  readonly #attached = new Map<AxiosLike, () => void>();

  constructor(
    private readonly discovery: DiscoveryService,
    @Inject(Discovery) registry: Discovery,
    @Inject(OPTIONS_IN_FORCE) options: Pick<CorralOptions, 'http'>,
    @Inject(RoleHolders) holders: RoleHolders,
    @Inject(Connection) { clock }: Connection,
  ) {
    this.#routes = new ServiceRoutes(registry, options.http ?? {}, { holders, clock });
  }

  /**
   * Works like the global `fetch`, and also accepts `http://SERVICE/…`. The function is bound, so it can be passed as a callback.
   * @throws NoInstanceError
   */
  readonly fetch = (input: string | URL | Request, init: RequestInit = {}): Promise<Response> =>
    routeFetch(this.#routes, input, init);

  /** Routes the requests of an axios instance that no `HttpService` holds. The method is idempotent. */
  attach(axios: AxiosLike): void {
    if (!this.#attached.has(axios)) {
      this.#attached.set(axios, routeAxios(axios, this.#routes));
    }
  }

  onModuleInit(): void {
    for (const wrapper of this.discovery.getProviders()) {
      if (!isForeignClass(wrapper.token, 'HttpService')) continue;
      const { axiosRef } = Object(wrapper.instance) as { readonly axiosRef?: Partial<AxiosLike> };
      // A test may have replaced the axios instance with a mock.
      if (typeof axiosRef?.defaults === 'object' && 'create' in axiosRef) this.attach(axiosRef as AxiosLike);
    }
  }

  onApplicationShutdown(): void {
    for (const detach of this.#attached.values()) detach();
    this.#attached.clear();
  }
}
