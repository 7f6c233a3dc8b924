import { contentTypeOf } from '../../../shared/task/request/charset.ts'
import type { StepSpec } from '../../../shared/task/task.ts'

const NAMED = /\{\{([\w-]+(?:\.[\w-]+)+)\}\}/g
/** A variable that stands for whole fields of a form, such as `a=1&b=2`. */
const WHOLE_FIELDS = new RegExp(`(?<=^|&)${NAMED.source}(?=$|&)`, 'g')
/** A value that has been encoded for a form already. */
const ENCODED = /^(?=.*%[\da-f]{2})(?:[\w.~*+\n-]|%[\da-f]{2})*$/is

/**
 * JMeter and Postman never escape the values in a body, whereas a task does. This writes `{{raw …}}` for the values that
 * can already be XML, JSON or a form. For the others, escaping changes only a body that would be invalid without it.
 * @param valuesOf returns the values of a variable such as `users.name`, as far as they are known.
 */
export function withRawBodies<Step extends Pick<StepSpec, 'request' | 'extract'>>(
  steps: readonly Step[],
  valuesOf: (variable: string) => string | undefined,
): Step[] {
  const extractions = steps.flatMap(({ extract = {} }) => Object.entries(extract))
  // A regular expression finds a value with the escapes that it has in the response.
  const matched = new Set(extractions.flatMap(([name, how]) => (/^(?:body|group)\b/.test(how) ? `step.${name}` : [])))
  return steps.map((step) => {
    const { headers, body } = step.request
    const type = contentTypeOf(headers)
    const syntax = /json/i.test(type) ? /\\/ : /\bxml\b/i.test(type) ? /<|&[#\w]+;/ : null
    if (body === undefined) return step
    const unlessEncoded = (whole: string, variable: string): string =>
      ENCODED.test(valuesOf(variable) ?? '') ? `{{raw ${variable}}}` : whole
    if (/urlencoded/i.test(type))
      return withBody(step, body.replace(WHOLE_FIELDS, '{{raw $1}}').replace(NAMED, unlessEncoded))
    if (syntax === null) return step
    const written = body.replace(NAMED, (whole, variable: string) => {
      // Any extracted value can be markup.
      const unknown = variable.startsWith('step.') ? '<' : ''
      return matched.has(variable) || syntax.test(valuesOf(variable) ?? unknown) ? `{{raw ${variable}}}` : whole
    })
    return withBody(step, written)
  })
}

/** For a text that its tool sends with the values as they are, whatever they will be. */
export function unescaped(text: string, contentType: string): string {
  const wouldEscape = contentType === '' ? /^\s*[[{<]/.test(text) : /json|\bxml\b|urlencoded/i.test(contentType)
  return wouldEscape ? text.replace(NAMED, '{{raw $1}}') : text
}

function withBody<Step extends Pick<StepSpec, 'request'>>(step: Step, body: string): Step {
  return { ...step, request: { ...step.request, body } }
}
