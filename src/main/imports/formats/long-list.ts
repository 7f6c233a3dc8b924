import { writeCsv } from '../../../shared/csv.ts'
import { msg } from '../../../shared/messages/en/imports.ts'
import { contentTypeOf } from '../../../shared/task/request/charset.ts'
import { MAX_CONTENT_CHARACTERS } from '../../../shared/task/schema/parts/data-schema.ts'
import { requireTaskSpec } from '../../../shared/task/schema/task-schema.ts'
import type { RequestSpec, TaskSpec } from '../../../shared/task/task.ts'
import { MAX_STEPS } from '../../../shared/task/steps/steps.ts'
import { FLOW_LOAD } from '../../../shared/task/steps/steps.ts'
import { literally } from '../../../shared/task/expressions/template-text.ts'
import { refusal, type ImportNotes, type ImportOptions } from '../common/notes.ts'

/**
 * Converts a list with more requests than a task can have steps. Each request becomes a row of data, and each iteration
 * sends the next one. Requests with the same method, server and names of headers share a step.
 */

/** Throws AppError `bad-input`. */
export function taskOfLongList(
  requests: readonly RequestSpec[],
  { saveRows }: ImportOptions,
  notes: ImportNotes,
): TaskSpec {
  const varying = varyingHeaders(requests)
  const templates = new Map<string, { index: number; request: RequestSpec }>()
  const rows = requests.map((request) => {
    const { template, values } = split(request, varying)
    const key = JSON.stringify(template)
    if (!templates.has(key)) templates.set(key, { index: templates.size, request: template })
    if (templates.size > MAX_STEPS) throw refusal(msg('list.tooDifferent', { most: MAX_STEPS }), msg('list.split'))
    return [String(templates.get(key)!.index), ...values.map((value) => value.replaceAll(literally('{{'), '{{'))]
  })
  const secret = varying.map((_, i) => `header${i + 1}`)
  const content = writeCsv([['step', 'path', 'body', ...secret], ...rows], ',')
  const csv = content.length <= MAX_CONTENT_CHARACTERS ? null : saveRows?.(content)
  if (csv === undefined) throw refusal(msg('list.tooLarge'), msg('list.useCommand'))
  if (csv !== null) notes.skip(csv.replace(/^.*[\\/]/, ''), 'rows-saved')
  notes.take('requests', { n: requests.length })
  const steps = [...templates.values()].map(({ index, request }) => ({
    name: `${request.method} ${index + 1}`,
    request,
  }))
  const list = { ...(csv === null ? { csv: 'list.csv', content } : { csv }), delimiter: ',' }
  return requireTaskSpec({
    load: FLOW_LOAD,
    data: { list: secret.length === 0 ? list : { ...list, secret } },
    ...(steps.length === 1
      ? { request: steps[0]!.request }
      : {
          steps,
          flow: choiceOf(
            steps.map(({ name }) => name),
            0,
          ),
        }),
  })
}

/** The names of the headers that have different values. The content type is not one, because it decides about the body. */
function varyingHeaders(requests: readonly RequestSpec[]): string[] {
  const first = new Map<string, string>()
  const varying = new Set<string>()
  for (const [name, value] of requests.flatMap(({ headers }) => Object.entries(headers))) {
    if (typeof value !== 'string' || /^(content-type|host)$/i.test(name)) continue
    if (!first.has(name)) first.set(name, value)
    else if (first.get(name) !== value) varying.add(name)
  }
  return [...varying]
}

/** Separates what a request has in common with others from its own values. */
function split(request: RequestSpec, varying: readonly string[]): { template: RequestSpec; values: string[] } {
  const [, origin = '', slashes = '', path = ''] = /^(\w+:\/\/[^/?#]*)(\/*)([^#]*)/.exec(request.url) ?? []
  const headers = { ...request.headers }
  const ofHeaders = varying.map((name, i) => {
    const value = headers[name]
    if (typeof value !== 'string') return ''
    headers[name] = `{{list.header${i + 1}}}`
    return value
  })
  // In these types a value would be escaped.
  const body = /xml|form/i.test(contentTypeOf(headers)) ? undefined : request.body
  const url = `${origin}${slashes || '/'}{{raw list.path}}`
  return {
    template: { ...request, url, headers, ...(body === undefined ? {} : { body: '{{list.body}}' }) },
    values: [slashes.length > 1 ? path : `/${path}`, body ?? '', ...ofHeaders],
  }
}

/** A flow that finds the step of a row by halving. @param first the index of the first of these steps. */
function choiceOf(names: readonly string[], first: number): readonly unknown[] {
  if (names.length <= 1) return names
  const half = names.length >> 1
  return [
    {
      if: `list.step < ${first + half}`,
      do: choiceOf(names.slice(0, half), first),
      else: choiceOf(names.slice(half), first + half),
    },
  ]
}
