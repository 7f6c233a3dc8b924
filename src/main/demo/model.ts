import type { IncomingMessage, ServerResponse } from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'
import { z } from 'zod'
import { readJson, sendEvent, sendJson } from './json-messages.ts'

export const MODEL_PATH = '/v1/chat/completions'

/** Further requests wait, so that more users get a later first token. */
const SLOTS = 8
const TIMES_MS = { firstToken: 30, promptToken: 0.1, answerToken: 20 }
const ANSWER = 'The demo model says "hello",\nand counts each word as one token.'.split(' ')

const chatSchema = z.object({
  messages: z.array(z.object({ role: z.string(), content: z.string() })).min(1),
  max_tokens: z.int().min(1).max(1000).default(32),
  stream: z.literal(true),
  stream_options: z.object({ include_usage: z.boolean() }).optional(),
})

/** The language model of the demo target. It streams answers at a known speed, in the format of OpenAI's chat. */
export class DemoModel {
  #running = 0
  readonly #waiting: (() => void)[] = []

  async answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const chat = chatSchema.safeParse(await readJson(request)).data
    if (chat === undefined) {
      const message = 'Send JSON with messages, "stream":true, and max_tokens of at most 1000.'
      return sendJson(response, 400, { error: { type: 'invalid_request_error', message } })
    }
    if (this.#running < SLOTS) this.#running++
    else await new Promise<void>((resolve) => this.#waiting.push(resolve))
    try {
      if (!response.destroyed) await generate(chat, response)
    } finally {
      const next = this.#waiting.shift()
      if (next === undefined) this.#running--
      else next()
    }
  }
}

async function generate(chat: z.infer<typeof chatSchema>, response: ServerResponse): Promise<void> {
  const promptTokens = chat.messages.reduce((sum, { content }) => sum + (content.match(/\S+/g)?.length ?? 0), 0)
  const send = (fields: object): void =>
    sendEvent(response, { object: 'chat.completion.chunk', model: 'demo', ...fields })
  const choose = (delta: object, reason: string | null = null): void =>
    send({ choices: [{ index: 0, delta, finish_reason: reason }] })
  choose({ role: 'assistant', content: '' })
  await sleep(TIMES_MS.firstToken + promptTokens * TIMES_MS.promptToken)
  for (let i = 0; i < chat.max_tokens && !response.destroyed; i++) {
    if (i > 0) await sleep(TIMES_MS.answerToken)
    choose({ content: ` ${ANSWER[i % ANSWER.length]!}` })
  }
  choose({}, 'length')
  const usage = { prompt_tokens: promptTokens, completion_tokens: chat.max_tokens }
  if (chat.stream_options?.include_usage === true)
    send({ choices: [], usage: { ...usage, total_tokens: promptTokens + chat.max_tokens } })
  response.end('data: [DONE]\n\n')
}
