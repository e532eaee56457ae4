import type { Position } from './position.js';

/** A timeline, and the promotion that began it. Two promotions can share a number if the group's record was restored, but never an id. */
export interface TimelineMark {
  readonly timeline: number;
  readonly id: string;
}

/** Where a copy of the data comes from, as far as the database can tell. */
export interface Lineage {
  /** An identifier that all copies of one database share. */
  readonly system?: string;
  /** Where each earlier timeline of this copy ended, the oldest first. */
  readonly history?: readonly Position[];
  /** The highest timeline that exists anywhere, as far as this database knows. */
  readonly timelineMax?: number;
  /** Whether something other than the life cycle has promoted the database since it last followed a primary. */
  readonly isStray?: boolean;
  /** Whether the data was replaced by an older copy, so that the database may lack writes that it has acknowledged. */
  readonly hasLostData?: boolean;
  /** Whether the database is a primary that stopped cleanly, and could continue on its timeline. */
  readonly canResume?: boolean;
}
