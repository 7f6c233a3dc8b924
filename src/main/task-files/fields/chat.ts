import { objectFields } from '../../../shared/environments/task-urls.ts'
import type { Problem } from '../../../shared/errors.ts'
import { jsonIfValid } from '../../../shared/if-valid.ts'
import { isRecord } from '../../../shared/records.ts'
import { mergedHeaders } from '../../../shared/task/request/header-name.ts'
import { jsonTemplate } from '../../../shared/task/schema/parts/json-template.ts'
import type { RunFlags } from '../sources/run-flags.ts'
import type { Fields, RawTask } from '../sources/task-source.ts'

/** `--chat` writes the request for a streamed answer of a language model, in the format of OpenAI's chat completions. */

const DEFAULTS = { prompt: '{{words 250}}', maxTokens: '128', timeout: '2m' }

/** @param request of the task, with the other flags applied. What they or a file have set stays. */
export function applyChatFlags(raw: RawTask, request: Fields, flags: RunFlags, problems: Problem[]): void {
  const { chat: model, prompt = DEFAULTS.prompt, maxTokens = DEFAULTS.maxTokens } = flags
  const refuse = (path: string, message: string, hint: string): void => void problems.push({ path, message, hint })
  if (model === undefined) {
    if ((flags.prompt ?? flags.maxTokens) === undefined) return
    const flag = flags.prompt === undefined ? '--max-tokens' : '--prompt'
    return refuse(flag, 'This flag has no effect without --chat.', 'Add --chat MODEL.')
  }
  if (!/^[1-9]\d{0,6}$/.test(maxTokens))
    return refuse('--max-tokens', 'This is no whole number from 1 to 9,999,999.', 'For example, write 200.')
  const isGiven = (flags.data ?? flags.dataFile) !== undefined
  const further = isGiven ? fieldsIn(request['body']) : {}
  if (further === null)
    return refuse(
      flags.data === undefined ? '--data-file' : '--data',
      'With --chat, the body must be a JSON object with further fields.',
      'For example, write {"ignore_eos":true}.',
    )
  request['body'] = jsonTemplate({
    model,
    messages: [{ role: 'user', content: prompt }],
    max_tokens: Number(maxTokens),
    stream: true,
    stream_options: { include_usage: true },
    ...further,
  })
  request['headers'] = mergedHeaders<unknown>({ 'content-type': 'application/json' }, objectFields(request['headers']))
  request['stream'] ??= 'sse'
  if (typeof request['url'] === 'string') request['url'] = chatUrl(request['url'])
  raw['transport'] = { timeout: DEFAULTS.timeout, ...objectFields(raw['transport']) }
}

function fieldsIn(body: unknown): Fields | null {
  const fields = jsonIfValid(String(body))
  return isRecord(fields) ? fields : null
}

/** Completes the address of a server, and a base URL as OpenAI's clients take it. Any other path stays. */
function chatUrl(url: string): string {
  return url
    .replace(/^((?:https?:\/\/)?[^/?]+)\/?(?=\?|$)/i, '$1/v1')
    .replace(/^([^?]*\/v1)\/?(?=\?|$)/, '$1/chat/completions')
}
