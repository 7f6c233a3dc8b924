import { tokenizer, tokTypes } from 'acorn'
import { msg } from '../../../shared/messages/en/imports.ts'
import type { ImportNotes } from '../common/notes.ts'
import type { Scripts } from './leaves.ts'

/** Names what scripts use of Postman or Insomnia, and the code of a task does not have. */

const REQUIRE = /(?<![\w$])(pm\s*\.\s*)?require\s*\(\s*(["'`])([^"'`\n]+)\2/g
/** Any other module that code lacks fails in Postman too. */
const ONLY_IN_POSTMAN = /^(?:node:)?(?:backbone|cheerio|csv-parse\/lib\/sync|json|punycode|stream|timers)$/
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
 * The methods of Sugar.js that Postman adds, and `engine/code/sugar.ts` does not: all of lists and texts, and those of
 * numbers and dates that moment and the like do not have too. Any other throws an error that names it.
 */
const SUGAR_METHODS = `groupBy inGroups inGroupsOf least most randomize removeAt sample sortBy zip
  assign camelize capitalize chars codes dasherize (?:de|en)codeBase64 (?:un)?escape(?:HTML|URL) escapeRegExp hankaku hiragana
  humanize katakana lines pad padLeft padRight paragraphs parameterize pluralize removeTags singularize spacify stripTags
  titleize toNumber truncate underscore words zenkaku
  (?:is|has)(?:Arabic|Cyrillic|Devanagari|Greek|Han|Hangul|Hebrew|Hiragana|Kana|Kanji|Katakana|Latin|Thai)
  abbr downto isEven isMultipleOf isOdd ordinalize upto advance rewind is(?:Future|Past|Today|Tomorrow|Weekday|Weekend|Yesterday)
  add(?:Years|Months|Weeks|Days|Hours|Minutes|Seconds|Milliseconds) (?:beginning|end)Of(?:Year|Month|Week|Day)
  (?:year|month|week|day|hour|minute|second|millisecond)s?(?:Ago|FromNow|Before|After|Since|Until)`
const SUGAR_FUNCTIONS = `Array.create Date.(?:create|future|past|range) Number.random
  Object.(?:clone|each|equal|extended|has|merge|reject|select|size|(?:from|to)QueryString|is(?:Array|Boolean|Date|Empty|Function|Number|Object|String))`
const anyOf = (names: string): string => names.split(/\s+/).join('|').replaceAll('.', '\\.')
/** `at.least` and `at.most` are Chai's. */
const OF_SUGAR = new RegExp(
  String.raw`(?<!\b(?:_|lodash|Object)|\.(?:at|be)\s*)\.(${anyOf(SUGAR_METHODS)})(?=\()|\b(?:${anyOf(SUGAR_FUNCTIONS)})(?=\()`,
  'g',
)

/** Whether it is a method of a chain of lodash, or one that a script defines. */
function isOwnMethod(method: string, before: string, scripts: string): boolean {
  const definition = new RegExp(String.raw`\b${method}\s*(?::|=(?![=>]))|(?<!\.)\b${method}\s*\([^()]*\)\s*\{`)
  return definition.test(scripts) || /\b_(?:\.chain)?\([^;]*\)\s*$/.test(before.slice(-500))
}

/** @param scripts all of the collection. @param steps returns those that execute these scripts. */
export function noteMissingApi(
  { place, before, after }: Scripts,
  scripts: string,
  steps: () => string[],
  notes: ImportNotes,
): void {
  const note = (script: string, side: string): void => {
    const code = withoutComments(script)
    const modules = [...code.matchAll(REQUIRE)].filter(
      ([, ofPm, , name]) => ofPm !== undefined || ONLY_IN_POSTMAN.test(name!),
    )
    const found = [
      ...modules.map(({ index, 1: ofPm, 3: name }) => ({ index, name: `${ofPm ? 'pm.' : ''}require('${name}')` })),
      ...[...code.matchAll(MISSING)].map(({ index, 0: name }) => ({ index, name })),
      ...[...code.matchAll(OF_SUGAR)]
        .filter(({ index, 1: method }) => method === undefined || !isOwnMethod(method, code.slice(0, index), scripts))
        .map(({ index, 0: name }) => ({ index, name: `${name}()` })),
    ]
    for (const [name, [first]] of Map.groupBy(found, (one) => one.name)) {
      const line = code.slice(0, first!.index).split('\n').length
      const what = msg('postman.line', { name, place: `${place}: ${side}`, line })
      // A request is sent even if its script has failed.
      for (const step of steps()) notes.skip({ what, step, gap: side === 'test' ? 'verdict' : 'write' }, 'missing-api')
    }
  }
  for (const script of before) note(script, 'prerequest')
  for (const script of after) note(script, 'test')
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
