import type { SentRequest, TryStep } from '../../../shared/contract/contract.ts'
import type { TryListener } from '../../../shared/contract/try-event.ts'
import { texts } from '../../../shared/messages/message.ts'
import { maskUrl } from '../../../shared/task/masking.ts'
import type { GrpcChannel, ScriptHost, ScriptReply, ScriptRequest, ScriptSocket } from '../../script/host.ts'
import { sentBody } from './sent-request.ts'
import { utf8Converter } from '../../content/decode-text.ts'
import { contentTypeIn, SHOWN_BODY_BYTES, shownBody } from './try-report.ts'

/** Wraps the host of a script's virtual user, so that a listener sees its requests, responses, messages and checks. */
export function watchedHost(host: ScriptHost, listener: TryListener): ScriptHost {
  return overriding(host, {
    async send(request) {
      const reply = await host.send(overriding(request, { needsBody: true }))
      listener({ type: 'request', step: httpStep(request, reply) })
      return request.needsBody ? reply : overriding(reply, { body: null })
    },
    async connect(request, events) {
      const startedAt = performance.now()
      const message = (data: string | ArrayBuffer): void => {
        listener({ type: 'message', isSent: false, text: messageText(data) })
        events.message(data)
      }
      const reply = await host.connect(request, overriding(events, { message }))
      const { status, socket } = reply
      const response = { ...reply, statusLine: `HTTP/1.1 ${status}`, ms: performance.now() - startedAt }
      listener({ type: 'request', step: stepOf({ ...request, method: 'GET', body: null }, response, socket !== null) })
      return { ...reply, socket: socket && watchedSocket(socket, listener) }
    },
    openChannel: async (target) => watchedChannel(await host.openChannel(target), target.address, listener),
    check(name, ok, tags) {
      listener({ type: 'check', name, ok })
      host.check(name, ok, tags)
    },
  })
}

function watchedSocket(socket: ScriptSocket, listener: TryListener): ScriptSocket {
  return overriding(socket, {
    send(data) {
      listener({ type: 'message', isSent: true, text: messageText(data) })
      socket.send(data)
    },
  })
}

function watchedChannel(channel: GrpcChannel, address: string, listener: TryListener): GrpcChannel {
  return overriding(channel, {
    call: (call, events) =>
      channel.call(
        call,
        overriding(events, {
          ended(end) {
            const { code, message, headers, trailers, durationMs } = end
            const url = `grpc://${address}${call.method}`
            const step = stepOf(
              { name: call.name, method: 'POST', url, headers: call.metadata, body: null },
              {
                status: 200,
                statusLine: `gRPC ${code} ${message}`,
                headers: [...headers, ...trailers],
                body: null,
                error: null,
                ms: durationMs,
              },
              code === 0,
            )
            listener({ type: 'request', step })
            events.ended(end)
          },
        }),
      ),
  })
}

/** Like `{ ...object, ...methods }`, but it also works for an instance with private fields. */
function overriding<T extends object>(object: T, methods: Partial<T>): T {
  return new Proxy(object, {
    get(_, key) {
      const value: unknown = Reflect.get(Object.hasOwn(methods, key) ? methods : object, key)
      return typeof value === 'function' ? (value.bind(object) as unknown) : value
    },
  })
}

function messageText(data: Parameters<ScriptSocket['send']>[0]): string {
  if (typeof data === 'string') return data.slice(0, SHOWN_BODY_BYTES)
  return `(${'size' in data ? data.size : data.byteLength} B)`
}

function httpStep(request: ScriptRequest, reply: ScriptReply): TryStep {
  const { protocol, status, statusText, headers, body, timings, error } = reply
  const statusLine = `${protocol} ${status} ${statusText}`
  return stepOf(
    request,
    { status, statusLine, headers, body, error, ms: timings.duration },
    error === null && request.isExpected(status),
  )
}

interface Response extends Pick<ScriptReply, 'status' | 'headers' | 'error'> {
  statusLine: string
  body: Uint8Array | string | null
  ms: number
}

function stepOf(
  request: Pick<ScriptRequest, 'name' | 'method' | 'url' | 'headers' | 'body'>,
  { status, statusLine, headers, body, error, ms }: Response,
  ok: boolean,
): TryStep {
  const { method } = request
  const url = maskUrl(request.url)
  const sent: SentRequest = { method, url, headers: request.headers, ...sentBody(Buffer.from(request.body ?? '')) }
  const head = status === 0 ? '' : [statusLine.trim(), ...headers.map((field) => field.join(': '))].join('\r\n')
  const bytes = Buffer.from(body ?? '')
  return {
    name: request.name ?? '',
    method,
    url,
    ok,
    sent,
    status: status === 0 ? null : status,
    head,
    ...shownBody(head, typeof body === 'string' ? bytes : utf8Converter(contentTypeIn(head))(bytes)),
    bodyBytes: bytes.length,
    timings: { dnsMs: null, connectMs: null, tlsMs: null, firstByteMs: null, totalMs: ms },
    checks: [],
    extracted: {},
    error: error && { kind: error.kind, ...texts({ message: error.message }) },
  }
}
