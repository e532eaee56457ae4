import { CorralModule, type CorralOptions, type CorralUses } from '@corral/nest';
import { ADJUST_OPTIONS } from '@corral/nest/internal';
import { TestCorral as TestServer } from '@corral/sdk/testing';
import type { DynamicModule } from '@nestjs/common';

/** The part of `TestingModuleBuilder` that `TestCorral` uses. */
export interface TestingBuilder {
  overrideProvider(token: unknown): { useValue(value: unknown): unknown };
}

/**
 * A real Corral member in memory, without a port. Each method resolves when the applications have seen its effect.
 *
 * @example
 * ```ts
 * const corral = new TestCorral();
 * await corral.publish('shop/pricing', { discount: { percent: 50 } });
 * const module = await corral.override(Test.createTestingModule({ imports: [AppModule] })).compile();
 * ```
 */
export class TestCorral extends TestServer {
  /** Connects the `CorralModule` that the application imports to this member. Returns the builder. */
  override<Builder extends TestingBuilder>(builder: Builder): Builder {
    builder.overrideProvider(ADJUST_OPTIONS).useValue((options: CorralOptions) => this.adjust(options));
    return builder;
  }

  /** A `CorralModule` on this member, for a test of single providers. Without the name of a service, its jobs have the scope `cluster`. */
  module(uses: CorralUses = {}): DynamicModule {
    const isNamed = (uses.registerService ?? uses.config) !== undefined;
    return CorralModule.forRoot(this.adjust(isNamed ? uses : { jobScope: 'cluster', ...uses }));
  }
}
