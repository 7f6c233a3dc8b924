import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { WebSocket, WebSocketServer } from 'ws'

interface Message {
  id?: number
  method?: string
  sessionId?: string
  params?: { sessionId: string; targetInfo: { type: string; openerId?: string } }
}

/**
 * Returns a DevTools URL for one Playwright connection to this browser, over which paused pop-ups are not resumed.
 *
 * During a recording, each pop-up is paused until the product watches it. Any DevTools client can resume it for all
 * clients. If Playwright did so too early, the first request of the pop-up would be missing from the recording.
 * @param url DevTools URL of the browser, `ws://…`
 */
export async function keepPopupsPaused(url: string): Promise<string> {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 })
  await once(server, 'listening')
  server.once('connection', (playwright) => {
    server.close()
    relay(playwright, new WebSocket(url, { perMessageDeflate: false }))
  })
  return `ws://127.0.0.1:${(server.address() as AddressInfo).port}/`
}

function relay(playwright: WebSocket, browser: WebSocket): void {
  /** Sessions of Playwright on pages that another page has opened. */
  const popups = new Set<string>()
  const opened = new Promise<void>((resolve) => browser.once('open', resolve))
  playwright.on('message', async (data: Buffer) => {
    const text = data.toString()
    await opened
    const { id, sessionId = '' } = messageIn(text, 'Runtime.runIfWaitingForDebugger') ?? {}
    if (popups.has(sessionId)) playwright.send(JSON.stringify({ id, sessionId, result: {} }))
    else browser.send(text)
  })
  browser.on('message', (data: Buffer) => {
    const text = data.toString()
    const { targetInfo, sessionId = '' } = messageIn(text, 'Target.attachedToTarget')?.params ?? {}
    if (targetInfo?.type === 'page' && targetInfo.openerId !== undefined) popups.add(sessionId)
    playwright.send(text)
  })
  for (const [one, other] of [
    [playwright, browser],
    [browser, playwright],
  ] as const)
    one.on('error', () => one.terminate()).on('close', () => other.terminate())
}

/** Most messages are not parsed, because they can be large. */
function messageIn(text: string, method: string): Message | null {
  if (!text.includes(`"${method}"`)) return null
  const message = JSON.parse(text) as Message
  return message.method === method ? message : null
}
