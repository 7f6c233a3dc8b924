import { tokenizer, tokTypes } from 'acorn'
import { msg } from '../../../shared/messages/en/imports.ts'
import { CODE_MODULES } from '../../../shared/task/code-modules.ts'
import type { ImportNotes } from '../common/notes.ts'
import type { Scripts } from './leaves.ts'

/** Names what scripts use of Postman or Insomnia, and the code of a task does not have. */

const REQUIRE = /(?<![\w$])(pm\s*\.\s*)?require\s*\(\s*(["'`])([^"'`\n]+)\2/g
/** The task has neither these functions, nor these parts of a request. */
const MISSING = new RegExp(
  [
    String.raw`(?:pm|insomnia)\.(?:vault|datasets|state|mock|execution\.runRequest)`,
    String.raw`(?:pm|insomnia)\.request\.(?:url\.variables|certificate|description|proxy)`,
    String.raw`insomnia\.(?:parentFolders|clientCertificates|send)`,
    String.raw`(?:cheerio|Backbone)(?=[.(])`,
  ]
    .map((one) => String.raw`(?<![\w$.])${one}\b`)
    .join('|'),
  'g',
)

/**
 * Postman adds the methods of Sugar.js to texts, lists, numbers and dates. These are the ones that scripts use, and that
 * their libraries lack. Any other throws an error that names it.
 */
const OF_SUGAR =
  /(?<!\b(?:_|lodash))\.(add(?:Days|Hours|Minutes|Months|Seconds|Weeks|Years)|(?:days?|hours?|minutes?)(?:Ago|FromNow)|capitalize|decodeBase64|encodeBase64|isBlank|randomize|stripTags)(?=\()|\b(Date\.create|Number\.random|Object\.(?:isEmpty|isString|isNumber|isObject|size))(?=\()/g

export function noteMissingApi({ place, before, after }: Scripts, notes: ImportNotes): void {
  const note = (script: string, side: string): void => {
    const code = withoutComments(script)
    const modules = [...code.matchAll(REQUIRE)].filter(([, ofPm, , name]) => ofPm !== undefined || !isModule(name!))
    const found = [
      ...modules.map(({ index, 1: ofPm, 3: name }) => ({ index, name: `${ofPm ? 'pm.' : ''}require('${name}')` })),
      ...[...code.matchAll(MISSING)].map(({ index, 0: name }) => ({ index, name })),
      ...[...code.matchAll(OF_SUGAR)]
        .filter(({ 1: method }) => method === undefined || !code.includes(`prototype.${method}`))
        .map(({ index, 0: name }) => ({ index, name: `${name}()` })),
    ]
    for (const [name, [first]] of Map.groupBy(found, (one) => one.name)) {
      const line = code.slice(0, first!.index).split('\n').length
      notes.skip(msg('postman.line', { name, place: `${place}: ${side}`, line }), 'missing-api')
    }
  }
  for (const script of before) note(script, 'prerequest')
  for (const script of after) note(script, 'test')
}

function isModule(name: string): boolean {
  return (CODE_MODULES as readonly string[]).includes(name.replace(/^node:/, ''))
}

/** Keeps the lines. A script with a syntax error keeps its comments from there on. */
export function withoutComments(script: string): string {
  const pieces: string[] = []
  let from = 0
  const onComment = (_isBlock: boolean, _text: string, start: number, end: number): void => {
    pieces.push(script.slice(from, start), script.slice(start, end).replace(/[^\n]+/g, ' '))
    from = end
  }
  try {
    const tokens = tokenizer(script, { ecmaVersion: 'latest', onComment })
    while (tokens.getToken().type !== tokTypes.eof) continue
  } catch {
    // The run reports it with its line.
  }
  return pieces.join('') + script.slice(from)
}
