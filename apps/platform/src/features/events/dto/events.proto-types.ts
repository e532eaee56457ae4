// Generated from corral/events/v1/events.proto by config/tooling/proto-types.js. Do not edit.

export interface Event {
  id?: number;
  atMs?: number;
  kind?: string;
  subject?: Subject | null;
  text?: string;
  author?: string;
  process?: string;
  incarnation?: string;
  host?: string;
  address?: string;
  reason?: string;
  release?: number;
  healthyBefore?: number;
  healthy?: number;
  count?: number;
}

export interface Page {
  events?: readonly Event[];
  cursor?: number;
  hasMore?: boolean;
  lastId?: number;
  isRecording?: boolean;
}

export interface Subject {
  kind?: string;
  name?: string;
}
