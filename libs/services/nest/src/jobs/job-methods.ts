import { ExclusiveJobs } from '@corral/sdk/internal';
import { Injectable, type OnApplicationBootstrap, type OnApplicationShutdown, type OnModuleInit } from '@nestjs/common';
import { DiscoveryService, ModulesContainer } from '@nestjs/core';
import { isForeignClass } from '../foreign-classes.js';
import { StartGuard } from '../lifecycle/start-guard.js';
import { exclusiveMethods, hostJobs } from './exclusive.decorator.js';

/** Gives the methods with `@Exclusive` their locks, and declares them to Corral. */
@Injectable()
export class JobMethods implements OnModuleInit, OnApplicationBootstrap, OnApplicationShutdown {
  readonly #host: ReturnType<typeof hostJobs>;

  constructor(
    private readonly discovery: DiscoveryService,
    jobs: ExclusiveJobs,
    private readonly guard: StartGuard,
    modules: ModulesContainer,
  ) {
    this.#host = hostJobs(jobs, modules);
  }

  /** @throws InvalidOptionError */
  onModuleInit(): void {
    try {
      for (const instance of this.#instances()) {
        for (const { mark } of marksOf(instance)) {
          mark.check(instance);
          this.#host.bind(instance);
        }
      }
    } catch (error) {
      this.guard.fail();
      throw error;
    }
    this.#host.open();
    this.guard.own({ close: () => Promise.resolve(this.#host.close()) });
  }

  onApplicationBootstrap(): void {
    const wrappers = [...this.discovery.getProviders(), ...this.discovery.getControllers()];
    // A deployment that leaves out `ScheduleModule`, or turns its jobs off, is not meant to run any.
    const options = wrappers.find(({ token }) => token === 'SCHEDULE_MODULE_OPTIONS')?.instance as
      { cronJobs?: boolean } | undefined;
    const hasScheduler =
      options?.cronJobs !== false && wrappers.some(({ token }) => isForeignClass(token, 'SchedulerRegistry'));
    for (const instance of this.#instances({ areSingletons: true }))
      for (const { mark } of marksOf(instance)) mark.declare(instance, hasScheduler);
  }

  onApplicationShutdown(): void {
    this.#host.close();
  }

  #instances({ areSingletons = false } = {}): Set<object> {
    const wrappers = [...this.discovery.getProviders(), ...this.discovery.getControllers()].filter(
      (wrapper) => !areSingletons || (wrapper.isDependencyTreeStatic() && !wrapper.isTransient),
    );
    return new Set(wrappers.map((wrapper) => Object(wrapper.instance) as object));
  }
}

function marksOf(instance: object): ReturnType<typeof exclusiveMethods.of> {
  const type = Reflect.getPrototypeOf(instance)?.constructor;
  return typeof type === 'function' ? exclusiveMethods.of(type) : [];
}
