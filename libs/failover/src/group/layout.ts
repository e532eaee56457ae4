/** The paths of everything that a failover group keeps in the ensemble. */
export class Layout {
  /** A container, which holds the rest. */
  readonly group: string;

  constructor(root: string, group: string) {
    this.group = `${root}/${group}`;
  }

  /** What has to survive a crash of all candidates. */
  get record(): string {
    return `${this.group}/record`;
  }

  /** An ephemeral of the operator who asks for another active. */
  get request(): string {
    return `${this.group}/request`;
  }

  /** Exists while automatic failover is paused. */
  get pause(): string {
    return `${this.group}/pause`;
  }

  /** Exists while the group is in maintenance mode. */
  get maintenance(): string {
    return `${this.group}/maintenance`;
  }

  /** Below it, each candidate keeps what it has seen of its database during a maintenance. */
  get sightings(): string {
    return `${this.group}/sightings`;
  }

  sightingsOf(id: string): string {
    return `${this.sightings}/${id}`;
  }

  /** An ephemeral of the operator who asks a standby for a new copy. It holds the standby's id. */
  get reseed(): string {
    return `${this.group}/reseed`;
  }

  /** An ephemeral of the operator who has a standby restarted. It holds the standby's id, and exists until that standby has caught up. */
  get restart(): string {
    return `${this.group}/restart`;
  }

  /** Below it, a marker for each evacuated host. */
  get evacuated(): string {
    return `${this.group}/evacuated`;
  }

  /** The grant of the active, as `Election` keeps it. */
  get election(): string {
    return `${this.group}/election`;
  }

  get candidates(): string {
    return `${this.group}/candidates`;
  }

  /** An ephemeral. */
  candidate(id: string): string {
    return `${this.candidates}/${id}`;
  }
}
