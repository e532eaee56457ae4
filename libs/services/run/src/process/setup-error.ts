/** The agent cannot start. The message names the cause and the remedy. */
export class AgentSetupError extends Error {
  override readonly name = 'AgentSetupError';
}
