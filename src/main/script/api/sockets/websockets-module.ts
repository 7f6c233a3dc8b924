import { createModule } from '../user/create-module.ts'
import type { User } from '../user/virtual-user.ts'
import { READY_STATES, ScriptWebSocket } from './web-socket.ts'

/** `k6/websockets`, which was `k6/experimental/websockets` before. */
export const createWebSockets = createModule<User>({
  // Not arrow functions, because scripts call these with `new`.
  WebSocket: Object.assign(function (user: User, url: unknown, protocols?: unknown, params?: unknown) {
    return new ScriptWebSocket(user, url, protocols, params)
  }, READY_STATES),
  Blob: function (_, parts?: BlobPart[], options?: BlobPropertyBag) {
    return new Blob(parts, options)
  },
})
