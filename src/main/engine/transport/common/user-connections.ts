/** Limit of servers to which one user stays connected. A script that visits many would use up the file descriptors. */
export const MAX_SERVERS_PER_USER = 100

/** A lane, as far as users are concerned. */
export interface UserLane {
  /** Closes the connections of a user. Requests in flight may finish. */
  disconnect(user: LaneUser): void
}

/** What one virtual user has on one lane. Only this lane changes it. */
export class LaneUser<C = unknown> {
  /** Its connections that accept requests, whether idle or busy. */
  connections: readonly C[] = []
}

/** The connections of one virtual user, to all servers. */
export class UserConnections {
  readonly #lanes = new Map<UserLane, LaneUser>()

  get size(): number {
    let size = 0
    for (const { connections } of this.#lanes.values()) size += connections.length
    return size
  }

  on<C>(lane: UserLane): LaneUser<C> {
    return (this.#lanes.get(lane) ?? this.#add(lane)) as LaneUser<C>
  }

  /** Closes all connections. A later request of the user opens a new one. */
  close(): void {
    for (const [lane, user] of this.#lanes) lane.disconnect(user)
  }

  /** Closes the connections on one lane. */
  forget(lane: UserLane): void {
    const user = this.#lanes.get(lane)
    this.#lanes.delete(lane)
    if (user !== undefined) lane.disconnect(user)
  }

  #add(lane: UserLane): LaneUser {
    if (this.#lanes.size === MAX_SERVERS_PER_USER) this.forget(this.#lanes.keys().next().value!)
    const user = new LaneUser()
    this.#lanes.set(lane, user)
    return user
  }
}
