import type { VirtualUser } from '../../script/host.ts'
import type { CodeSecrets } from '../iteration/state/code-secrets.ts'
import { UserConnections } from '../transport/common/user-connections.ts'

/** A gRPC connection. */
export interface KeptChannel {
  cancelCalls(): void
  destroy(): void
}

/** What a virtual user of a script keeps when its iteration is cancelled, and when it goes on in a later scenario. */
export class KeptUser<Host = unknown> {
  /** Its variables; null until its init code begins. */
  program: Promise<VirtualUser> | null = null
  /** The host to which the program reports. */
  host: Host | null = null
  /** The tokens that it has got; null until the first one. */
  codeSecrets: CodeSecrets | null = null
  /** Its HTTP connections. */
  readonly connections = new UserConnections()
  /** Null until it opens the first one. */
  channels: Set<KeptChannel> | null = null
  #claims = 0

  get isGone(): boolean {
    return this.#claims === 0
  }

  /** Keeps the user until the scenario calls {@link release}. */
  claim(): this {
    this.#claims++
    return this
  }

  release(): void {
    if (--this.#claims > 0) return
    // The lane has reported a failure of the init code.
    this.program?.then((program) => program.stop()).catch(() => undefined)
    this.program = null
    this.connections.close()
    for (const channel of this.channels ?? []) channel.destroy()
  }
}
