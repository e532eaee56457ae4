import { ProblemError } from '@corral/api';
import { type InputClass, validateMessage } from '@corral/api/internal';
import { createParamDecorator, type ExecutionContext } from '@nestjs/common';
import type { EncodedRequest } from './encoded-messages.js';

type Prepare = (message: object) => object;

const Validated = createParamDecorator(([inputClass, prepare]: [InputClass, Prepare], context: ExecutionContext) =>
  validateMessage(inputClass, prepare(decode(context.getArgByIndex<EncodedRequest>(0)))),
);

/**
 * Injects the request of a call that `GrpcGuard` has admitted, decoded and validated by the class of the parameter. `prepare` may transform
 * the message before the validation. This is not a pipe, because Nest runs pipes through several promises for each parameter, which shows
 * in the CPU time of a heartbeat.
 */
export function Message(prepare: Prepare = (message) => message): ParameterDecorator {
  return (controller, name, index) => {
    const classes = Reflect.getMetadata('design:paramtypes', controller, name!) as InputClass[];
    Validated([classes[index]!, prepare])(controller, name, index);
  };
}

/** Injects the decoded request without validation, for a handler that validates it by the operation's declaration. */
export const UncheckedMessage = createParamDecorator((_data: unknown, context: ExecutionContext) =>
  decode(context.getArgByIndex<EncodedRequest>(0)),
);

function decode(request: EncodedRequest): object {
  try {
    return request();
  } catch (cause) {
    if (cause instanceof ProblemError) throw cause;
    throw new ProblemError('malformed-request', `the request cannot be decoded: ${(cause as Error).message}`, {
      cause,
    });
  }
}
