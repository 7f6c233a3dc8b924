import { msg } from '../../../messages/en/task.ts'
import { msg as flowMsg } from '../../../messages/en/flow.ts'
import type { Text } from '../../../messages/message.ts'
import { problem } from '../../../errors.ts'
import { joinPath } from '../../../plain-input.ts'
import { didYouMean, show } from '../../../suggest.ts'
import type { z } from 'zod'
import type { Problem } from '../../../errors.ts'

/** Converts zod issues to the problems that users see: path, message and advice. */

/** Known keys of each object in a document. The paths have no list indices (`load.stages`); the root is ''. */
export type KnownKeys = Record<string, readonly string[]>

const TASK = msg('value.task')
export const SCENARIO = msg('value.scenario')
const WANTED: Partial<Record<string, Text>> = {
  boolean: msg('value.boolean'),
  string: msg('value.text'),
  number: msg('value.number'),
  int: msg('value.integer'),
  array: msg('value.list'),
  object: msg('value.object'),
  record: msg('value.object'),
}
const EXAMPLES: Partial<Record<string, Text>> = {
  '': msg('task.example'),
  load: msg('load.example'),
  request: msg('request.example'),
  scenarios: msg('scenario.example'),
}

/** @param document name of the document in messages. */
export function toProblems(issue: z.core.$ZodIssue, keys: KnownKeys, document: Text = TASK): Problem[] {
  const path = issue.path.reduce<string>(
    (text, part) => joinPath(text, typeof part === 'number' ? part : String(part)),
    '',
  )
  if (issue.code === 'unrecognized_keys') return issue.keys.map((key) => unknownKey(path, key, keys, document))
  const { message, hint } = wordsOf(issue, path, document)
  return [problem(path, message, hint)]
}

function wordsOf(issue: z.core.$ZodIssue, path: string, document: Text): { message: Text; hint: Text } {
  const name = path === '' ? document : path
  switch (issue.code) {
    case 'custom': {
      const message = paramOf(issue, 'message') ?? msg('field.invalid', { name, value: show(issue.input) })
      // The reader of a field quotes the value that it has got, even if there is none.
      const isMissing = typeof message === 'object' && message.params['value'] === show(undefined)
      return { message: isMissing ? msg('field.missing', { name }) : message, hint: paramOf(issue, 'hint') ?? '' }
    }
    case 'invalid_value':
      return {
        message: msg('field.invalid', { name, value: show(issue.input) }),
        hint: didYouMean(String(issue.input), issue.values.map(String)),
      }
    case 'too_small':
      return {
        message: issue.origin === 'array' ? msg('field.empty', { name }) : msg('field.tooSmall', { name }),
        hint: issue.origin === 'array' ? msg('hint.oneOrOmit') : msg('number.tooLow', { least: Number(issue.minimum) }),
      }
    case 'too_big':
      return {
        message: msg(issue.origin === 'number' || issue.origin === 'int' ? 'field.tooLarge' : 'field.valueTooLong', {
          name,
        }),
        hint: msg('number.tooHigh', { most: Number(issue.maximum) }),
      }
    case 'invalid_type':
      return {
        message:
          issue.input === undefined
            ? msg('field.missing', { name })
            : msg('field.invalid', { name, value: show(issue.input) }),
        hint:
          (document === TASK || document === SCENARIO ? EXAMPLES[path] : undefined) ??
          msg('hint.writePlain', { text: WANTED[issue.expected] ?? issue.expected }),
      }
    default:
      return { message: msg('field.invalid', { name, value: show(issue.input) }), hint: issue.message }
  }
}

function unknownKey(path: string, key: string, keys: KnownKeys, document: Text): Problem {
  const at = joinPath(path, key)
  if (key === 'retry' && 'steps.retry' in keys && (path === '' || path === 'request'))
    return problem(at, flowMsg('retry.needsSteps'), flowMsg('retry.writeSteps'))
  const here = keys[path.replace(/\[\d+\]/g, '')] ?? keys[path.replace(/^(\w+)\..*/, '$1.*')] ?? []
  const inside =
    keys[joinPath(path.replace(/\[\d+\]/g, ''), 'request')]?.includes(key) === true && path !== ''
      ? joinPath(path, 'request')
      : undefined
  const elsewhere = inside ?? Object.keys(keys).find((place) => place !== path && keys[place]?.includes(key))
  const message = msg('field.unknown', { key, place: path === '' ? document : path })
  if (elsewhere === undefined) return problem(at, message, didYouMean(key, here))
  if (elsewhere === '') return problem(at, message, msg('hint.onlyAtTop', { known: here.join(', ') }))
  return problem(at, message, msg('hint.didYouMeanValue', { value: joinPath(elsewhere, key) }))
}

/** A text that a schema added to its issue, see `field` in `task-fields.ts`. */
function paramOf({ params }: z.core.$ZodIssueCustom, name: 'message' | 'hint'): Text | undefined {
  return params?.[name] as Text | undefined
}
