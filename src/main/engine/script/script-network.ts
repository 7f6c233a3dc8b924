import type { ChannelTarget, GrpcChannel, SocketEvents, SocketReply, SocketRequest } from '../../script/host.ts'
import type { ScenarioGroup } from './scenario-group.ts'
import type { ScriptChannels } from './script-channels.ts'
import type { ScriptRecorder } from './script-recorder.ts'
import { ScriptRequests, type ScriptRequestsParts } from './script-requests.ts'
import type { ScriptSockets } from './script-sockets.ts'
import { never, type ScriptUser } from './script-user.ts'

type Parts = ScriptRequestsParts<ScriptUser> & { sink: ScriptRecorder; group?: ScenarioGroup | undefined }

/** The connections of one scenario on a thread: for HTTP, WebSockets and gRPC. */
export class ScriptNetwork {
  readonly requests: ScriptRequests<ScriptUser>
  readonly #parts: Parts
  /** Other scenarios use {@link requests} too. */
  readonly #isShared: boolean
  /** Null until a script opens a WebSocket. */
  #sockets: ScriptSockets | null = null
  /** Null until a script connects a gRPC client. */
  #channels: ScriptChannels | null = null
  #isClosed = false

  /** @param active returns the number of iterations in progress. */
  constructor(parts: Parts, active: () => number) {
    this.#parts = parts
    const shared = parts.group?.join(parts, active)
    this.#isShared = shared !== undefined
    this.requests = shared ?? new ScriptRequests(parts)
  }

  /** Whether no request is under way, and no message can arrive. */
  get isIdle(): boolean {
    const others = (this.#sockets?.connections ?? 0) + (this.#channels?.connections ?? 0)
    return others === 0 && this.requests.lanes.every(({ inFlight, queued }) => inFlight + queued === 0)
  }

  get queued(): number {
    if (this.#isShared) return this.requests.countUnsent((user) => user.services.sink === this.#parts.sink)
    return this.requests.lanes.reduce((sum, { queued }) => sum + queued, 0)
  }

  /** @param users returns all users of the scenario. */
  countConnections(users: () => Iterable<ScriptUser>): number {
    const ofHttp = this.#isShared
      ? Array.from(users(), (user) => (user.kept.host?.services === user.services ? user.connections.size : 0))
      : this.requests.lanes.map(({ connections }) => connections)
    return ofHttp.reduce((sum, n) => sum + n, (this.#sockets?.connections ?? 0) + (this.#channels?.connections ?? 0))
  }

  async connect(user: ScriptUser, request: SocketRequest, events: SocketEvents): Promise<SocketReply> {
    const now = user.services.now()
    const dueAt = user.services.dueAt(user, now)
    const { ScriptSockets } = await import('./script-sockets.ts')
    if (!user.isActive || this.#isClosed) return never()
    this.#sockets ??= new ScriptSockets({ ...this.#parts, recorder: this.#parts.sink })
    return this.#sockets.connect(user, request, events, now, dueAt)
  }

  async openChannel(user: ScriptUser, target: ChannelTarget): Promise<GrpcChannel> {
    const { ScriptChannels } = await import('./script-channels.ts')
    if (!user.isActive || this.#isClosed) return never()
    this.#channels ??= new ScriptChannels({ ...this.#parts, recorder: this.#parts.sink })
    return this.#channels.open(user.kept, target).finally(() => (user.isCancelled ? never() : undefined))
  }

  tick(now: number): void {
    for (const lane of this.requests.lanes) lane.tick(now)
  }

  /** Ends the requests in flight, unless some may belong to another scenario. */
  cancel(now: number): void {
    if (this.#isShared && this.#parts.group!.isBusy) return
    for (const lane of this.requests.lanes) lane.cancel(now)
  }

  close(): void {
    this.#isClosed = true
    this.#sockets?.close()
    if (!this.#isShared) this.requests.close()
    const closeKept = (): void => {
      if (this.#isShared) this.requests.close()
      this.#channels?.close()
    }
    if (this.#parts.group === undefined) closeKept()
    else this.#parts.group.leave(this.#parts, closeKept)
  }
}
