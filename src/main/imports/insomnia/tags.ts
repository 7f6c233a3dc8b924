import { createHash } from 'node:crypto'
import type { ReadFile } from '../common/notes.ts'
import type { PlainValue } from '../postman/request.ts'
import type { ResponseValues } from './responses.ts'
import { decodedArgument } from './tag-syntax.ts'
import type { TagReader } from './templates.ts'
import { decodeText, isEncodingProblem } from '../../../shared/text-encoding.ts'
import { AppError } from '../../../shared/errors.ts'

/** Translates Insomnia's template tags to their Postman equivalents. */

export interface TagPlace {
  /** The request that contains the tag. */
  request: string
  folder: string
  responses: ResponseValues
  /** Lines of the script that is executed before the request. */
  before: Set<string>
  plainLines: Map<string, PlainValue>
  /** Declares a variable that Insomnia would prompt for, with its default value. Returns the reference to it. */
  ask: (name: string, value: string) => string
  readFile?: ReadFile | undefined
}

export function tagReader(place: TagPlace): TagReader {
  return (name, given, texts) => {
    const [first, second, third] = given.map((one) => (one === null ? null : decodedArgument(one)))
    switch (name) {
      case 'uuid':
        return '{{$guid}}'
      case 'faker':
        return first ? `{{$${first}}}` : null
      case 'now':
      case 'timestamp':
        return timeOf(first ?? 'iso-8601', second ?? '', place)
      case 'response': {
        if (!first || !second) return null
        const variable = place.responses.take(second, first, third ?? '')
        return variable === null ? null : `{{${variable}}}`
      }
      case 'prompt':
        return first ? place.ask(first, third ?? '') : null
      case 'request':
        if (first === 'name') return place.request
        return first === 'folder' ? place.folder : null
      case 'file':
        return first ? fileText(first, place.readFile) : null
    }
    return given.includes(null)
      ? computedLater(name, given, texts(), place)
      : computed(
          name,
          given.map((one) => decodedArgument(one!)),
        )
  }
}

const NOW = 'pm.variables.set("now", Date.now());'

function timeOf(kind: string, pattern: string, { before, plainLines }: TagPlace): string | null {
  switch (kind.toLowerCase()) {
    case 'iso-8601':
    case 'iso':
      return '{{$isoTimestamp}}'
    case 'unix':
    case 'seconds':
    case 's':
      return '{{$timestamp}}'
    case 'millis':
    case 'ms':
      before.add(NOW)
      plainLines.set(NOW, { name: 'now', template: '{{now}}' })
      return '{{now}}'
    case 'custom': {
      // Older versions use the patterns of moment.js, newer ones those of date-fns.
      const moment = pattern.replace(/y/g, 'Y').replace(/d/g, 'D')
      const name = `date ${moment.replace(/[^\w.: -]+/g, '_')}`
      before.add(`pm.variables.set(${JSON.stringify(name)}, require('moment')().format(${JSON.stringify(moment)}));`)
      return `{{${name}}}`
    }
  }
  return null
}

/** Tags whose result does not change during the run. */
function computed(name: string, [first = '', second = '', third = '']: readonly string[]): string | null {
  switch (name) {
    case 'base64': {
      if (first === 'decode') return Buffer.from(third, 'base64').toString(second === 'hex' ? 'hex' : 'utf8')
      const bytes = Buffer.from(third, second === 'hex' ? 'hex' : 'utf8')
      return bytes.toString(second === 'url' ? 'base64url' : 'base64')
    }
    case 'hash':
      return /^(?:md5|sha1|sha256|sha512)$/.test(first) && /^(?:hex|base64)$/.test(second)
        ? createHash(first)
            .update(third, 'utf8')
            .digest(second as 'hex')
        : null
  }
  return null
}

/** Tags whose text changes during the run need a line of code. */
function computedLater(
  name: string,
  [first, second]: readonly (string | null)[],
  [, , text]: readonly (string | null)[],
  { before }: TagPlace,
): string | null {
  if (!first || !second || !text || computed(name, [first, second, '']) === null) return null
  const value = `pm.variables.replaceIn(${JSON.stringify(text)})`
  const plain = second === 'hex' ? 'hex' : 'utf8'
  const encoded = `Buffer.from(${value}, '${plain}').toString('${second === 'url' ? 'base64url' : 'base64'}')`
  const expression =
    name === 'hash'
      ? `require('crypto').createHash('${first}').update(${value}).digest('${second}')`
      : first === 'decode'
        ? `Buffer.from(${value}, 'base64').toString('${plain}')`
        : encoded
  const variable = `${name} ${createHash('sha256').update(expression).digest('hex').slice(0, 6)}`
  before.add(`pm.variables.set('${variable}', ${expression});`)
  return `{{${variable}}}`
}

function fileText(path: string, readFile: ReadFile | undefined): string | null {
  const name = path.replace(/^.*[\\/]/s, '')
  try {
    return readFile === undefined ? null : decodeText(readFile(name), name)
  } catch (error) {
    if (error instanceof AppError && isEncodingProblem(error)) throw error
    return null
  }
}
