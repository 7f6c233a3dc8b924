import type { CommandName, EventName, Events, Input, Output } from '../../../shared/contract/contract.ts'
import type { Bridge } from '../../../shared/contract/rpc.ts'
import { AppError, type WireError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/api.ts'
import { EventConnection, type Connection, type EventStream } from './event-connection.ts'

export interface HttpBridge extends Bridge {
  /**
   * Called when events were lost for good, because the server restarted or the connection was down too long. The
   * listener should reload all data.
   */
  onReset(listener: () => void): () => void
  /** Called when the connection to the server is lost or restored. */
  onConnection(listener: (state: Connection) => void): () => void
  /** Pausing closes the connection for events. Resuming opens a new one, and calls the listeners of `onReset`. */
  pauseEvents(isPaused: boolean): void
}

/** The bridge in a browser. Commands are POST requests; events arrive as server-sent events. */
export function createHttpBridge(base: string, fetcher: typeof fetch, openStream: () => EventStream): HttpBridge {
  const events = new EventConnection(
    openStream,
    async () => (await post(fetcher, `${base}api/app.capabilities`, {})).status,
  )
  return {
    async invoke<C extends CommandName>(command: C, input: Input<C>): Promise<Output<C>> {
      const response = await post(fetcher, `${base}api/${command}`, input)
      if (!response.ok) throw await errorFrom(response)
      return (await response.json()) as Output<C>
    },
    on: <E extends EventName>(event: E, listener: (fact: Events[E]) => void): (() => void) =>
      events.on(event, (data) => listener(JSON.parse(data) as Events[E])),
    onReset: (listener) => events.on('reset', listener),
    onConnection: (listener) => events.onState(listener),
    pauseEvents: (isPaused) => events.setPaused(isPaused),
  }
}

async function post(fetcher: typeof fetch, url: string, input: unknown): Promise<Response> {
  try {
    return await fetcher(url, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(input),
      credentials: 'same-origin',
      // A deletion that is waiting for Undo is sent when the page closes, so its request must outlive the page.
      keepalive: url.endsWith('/run.delete'),
    })
  } catch (cause) {
    throw new AppError('internal', msg('client.noResponse'), { cause })
  }
}

/**
 * Stampede sends errors as a WireError. For any other response, such as a proxy's error page, the message gives the
 * status.
 */
async function errorFrom(response: Response): Promise<AppError> {
  const body = (await response.json().catch(() => null)) as WireError | null
  if (body !== null && typeof body.code === 'string') return AppError.from(body)
  return new AppError('internal', msg('client.status', { status: response.status }))
}
