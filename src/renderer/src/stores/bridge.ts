import { inject, type InjectionKey } from 'vue'
import type { CommandName, Input, Output } from '../../../shared/contract/contract.ts'
import type { Bridge } from '../../../shared/contract/rpc.ts'
import { asAppError } from '../../../shared/errors.ts'
import { createHttpBridge, type HttpBridge } from './http-bridge.ts'

/** The UI's connection to the backend. The desktop app cannot lose it, and so lacks `onReset` and `onConnection`. */
export type ScreenBridge = Bridge & Partial<Pick<HttpBridge, 'onReset' | 'onConnection'>>

export const BRIDGE: InjectionKey<ScreenBridge> = Symbol('bridge')

/** Opens the preload script's bridge in the desktop app, or the HTTP bridge in a browser. */
export function openBridge(): ScreenBridge {
  if (window.stampede !== undefined) return createIpcBridge(window.stampede)
  const base = new URL('.', location.href).href
  const bridge = createHttpBridge(base, window.fetch.bind(window), () => new EventSource(`${base}api/events`))
  pauseWhileHidden(bridge)
  return bridge
}

/**
 * Pauses the event stream in hidden tabs. A browser opens at most six connections to a server, so six tabs with a
 * stream each would block every command, even Stop. The tab used last keeps its stream, so that its title still shows
 * the rate.
 */
function pauseWhileHidden(bridge: HttpBridge): void {
  const otherTabs = new BroadcastChannel('stampede.tabs')
  let wasUsedLast = true
  const update = (): void => bridge.pauseEvents(document.hidden && !wasUsedLast)
  const markUsed = (): void => {
    wasUsedLast = true
    otherTabs.postMessage('used')
  }
  otherTabs.addEventListener('message', () => {
    wasUsedLast = false
    update()
  })
  document.addEventListener('visibilitychange', () => {
    if (!document.hidden) markUsed()
    update()
  })
  markUsed()
}

export function useBridge(): ScreenBridge {
  const bridge = inject(BRIDGE)
  if (bridge === undefined) throw new Error('The app was made without a bridge.')
  return bridge
}

/**
 * The bridge in the desktop app, on top of what the preload script exposes. Inputs are copied to plain data first,
 * because Vue's proxies cannot be cloned between processes.
 */
export function createIpcBridge(exposed: Bridge): Bridge {
  return {
    async invoke<C extends CommandName>(command: C, input: Input<C>): Promise<Output<C>> {
      try {
        return await exposed.invoke(command, JSON.parse(JSON.stringify(input)) as Input<C>)
      } catch (error) {
        throw asAppError(error)
      }
    },
    on: (event, listener) => exposed.on(event, listener),
  }
}
