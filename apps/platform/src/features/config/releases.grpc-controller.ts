import { isProblem } from '@corral/api';
import { CONFIG, invalidFields, type StageDto } from '@corral/api/internal';
import type { ReleaseResult } from '@corral/live-config';
import { Controller } from '@nestjs/common';
import { Ctx, GrpcMethod } from '@nestjs/microservices';
import { GrpcCall } from '../../transport/grpc/grpc-call.js';
import { Message, UncheckedMessage } from '../../transport/grpc/message.decorator.js';
import { Serves } from '../../transport/table-controller.js';
import { ConfigService } from './config.service.js';
import { PromoteInput, RemoveInput } from './dto/config.input.js';
import type * as proto from './dto/config.proto-types.js';

const SERVICE = CONFIG.grpcService!;

/** These methods are handwritten because their released messages differ from the requests and results of the declared operations. */
@Controller()
export class ReleasesGrpcController {
  constructor(private readonly config: ConfigService) {}

  @GrpcMethod(SERVICE, 'Publish')
  @Serves(CONFIG, 'publish')
  async publish(
    @UncheckedMessage() message: { rollout: proto.Rollout | null; wait: { share: number } | null },
    @Ctx() call: GrpcCall,
  ): Promise<proto.PublishResponse> {
    const rollout = message.rollout && { stages: message.rollout.stages?.map(stageOf) };
    // A share that was left out arrives as 0, which every release would reach at once.
    const wait = message.wait && { ...message.wait, share: message.wait.share === 0 ? undefined : message.wait.share };
    return publishResponseOf(
      await this.config.runMessage(call, 'publish', { ...message, rollout, wait }).catch(withoutSelect),
    );
  }

  @GrpcMethod(SERVICE, 'Promote')
  @Serves(CONFIG, 'promote')
  async promote(@Message() { stage, ...request }: PromoteInput, @Ctx() call: GrpcCall): Promise<proto.RolloutResponse> {
    return { release: (await this.config.run(call, 'promote', { ...request, stage: stage && stage - 1 })).release };
  }

  @GrpcMethod(SERVICE, 'Remove')
  @Serves(CONFIG, 'remove')
  async remove(@Message() request: RemoveInput, @Ctx() call: GrpcCall): Promise<proto.RemoveResponse> {
    return { release: (await this.config.run(call, 'remove', request)).removal?.release };
  }
}

const stageOf = ({ labels, manual, percent, ...stage }: proto.Stage): StageDto =>
  ({ ...stage, select: { labels, percent }, promote: manual === true ? 'manual' : undefined }) as StageDto;

/** Removes `.select` from the field names in a validation error, because the `Stage` message has the selector's fields directly. */
function withoutSelect(error: unknown): never {
  const errors = isProblem(error, 'invalid-input') ? error.extras.errors : undefined;
  if (errors?.some(({ field }) => field.includes('.select')) !== true) throw error;
  throw invalidFields(errors.map(({ field, message }) => ({ field: field.replace('.select', ''), message })));
}

function publishResponseOf({
  acknowledgement: report,
  release: { release, staged },
  strategySkipped,
  warnings,
}: ReleaseResult): proto.PublishResponse {
  if (report === undefined) return { release, staged, strategySkipped, warnings };
  const { subscribers, acknowledged, reached, lagging, summary, rollbackTo, superseded, delivered } = report;
  const failed = report.failed.map(({ instanceId, error }) => ({ instance: instanceId, error }));
  return {
    release,
    staged,
    strategySkipped,
    warnings,
    acknowledgement: {
      subscribers,
      acknowledged,
      reached,
      lagging,
      failed,
      summary,
      rollbackTo,
      superseded,
      delivered,
    },
  };
}
