import type { Document, YAMLError } from 'yaml'
import { AppError, problem, type Problem } from '../errors.ts'
import { keepDigitsOfTask } from '../imports/yaml-numbers.ts'
import { msg } from '../messages/en/project.ts'
import type { Text } from '../messages/message.ts'
import { isDeeperThan, isStackOverflow } from '../plain-input.ts'
import { LimitError, MAX_TASK_TEXT, TASK_LIMITS, tooDeep } from '../input-limits.ts'

/** Limit of YAML aliases, more than any task needs. It stops files whose aliases expand exponentially. */
const MAX_ALIASES = 100
const MAX_PROBLEMS = 5

type Code = YAMLError['code']

/** Messages for common YAML mistakes. The default hint is to quote the value. */
const MISTAKES: Partial<Record<Code, { message: Text; hint?: Text }>> = {
  TAB_AS_INDENT: { message: msg('yaml.tab'), hint: msg('yaml.useSpaces') },
  BAD_INDENT: { message: msg('yaml.indent'), hint: msg('yaml.indentAlike') },
  MULTIPLE_DOCS: { message: msg('yaml.secondDocument'), hint: msg('yaml.oneTask') },
  MISSING_CHAR: { message: msg('yaml.notClosed'), hint: msg('yaml.close') },
  BLOCK_AS_IMPLICIT_KEY: { message: msg('yaml.colon') },
  BAD_DQ_ESCAPE: { message: msg('yaml.escape'), hint: msg('yaml.singleQuotes') },
  BAD_SCALAR_START: { message: msg('yaml.start') },
  UNEXPECTED_TOKEN: { message: msg('yaml.moreText') },
}

/**
 * Reads a task file, YAML or JSON. Throws AppError `bad-input` that names each mistake with its line and how to fix it.
 * @param source where the text comes from, for messages.
 */
export async function readYaml(text: string, source: string): Promise<unknown> {
  if (text.length > MAX_TASK_TEXT)
    throw new LimitError(
      problem(source, msg('input.tooLong', { most: MAX_TASK_TEXT / 2 ** 20 }), TASK_LIMITS.ifTooLarge),
    )
  try {
    const value = await parsedYaml(text, source)
    if (!isDeeperThan(value)) return value
  } catch (error) {
    if (!isStackOverflow(error)) throw error
  }
  // Aliases have made the value deeper than its text.
  throw new LimitError(tooDeep(TASK_LIMITS, source))
}

/** What comes along when a task is copied from a page or a chat. The parser's own message would not name it. */
function pastedMistake(line: string): { message: Text; hint: Text } | undefined {
  if (line.startsWith('```')) return { message: msg('file.fence'), hint: msg('file.removeFence') }
  return /^ *\u00a0|[:-]\u00a0/.test(line)
    ? { message: msg('yaml.noBreakSpace'), hint: msg('yaml.typeSpace') }
    : undefined
}

async function parsedYaml(text: string, source: string): Promise<unknown> {
  const [{ isMap, visit }, { parseYaml }] = await Promise.all([import('yaml'), import('./yaml-document.ts')])
  const { document, lines } = parseYaml(text, TASK_LIMITS, { merge: true, path: source })
  const problems: Problem[] = []
  /** Reports at most one problem per line, because further ones are often caused by the first. */
  const report = (offset: number | undefined, message: Text, hint: Text): void => {
    const path = `line ${lines.linePos(offset ?? 0).line}`
    if (problems.length < MAX_PROBLEMS && problems.every((one) => one.path !== path))
      problems.push(problem(path, message, hint))
  }

  let reported = 0
  for (const { code, message, pos } of document.errors) {
    const { line: number } = lines.linePos(pos[0])
    if (problems.length === MAX_PROBLEMS || number === reported) continue
    reported = number
    const line = text.slice(lines.lineStarts[number - 1], lines.lineStarts[number]).replace(/\n$/, '')
    if (code === 'DUPLICATE_KEY') {
      report(pos[0], msg('yaml.twice', { name: /^[^\s:]+/.exec(text.slice(pos[0]))?.[0] ?? '' }), msg('yaml.removeOne'))
      continue
    }
    const mistake = pastedMistake(line) ?? MISTAKES[code] ?? { message: `${message}.`, hint: msg('yaml.correct') }
    report(pos[0], mistake.message, mistake.hint ?? quotesFor(line))
  }
  visit(document, {
    Alias(_key, alias) {
      if (alias.resolve(document) === undefined)
        report(
          alias.range?.[0],
          msg('yaml.reference', { name: alias.source }),
          msg('yaml.quote', { example: `'*${alias.source}'` }),
        )
    },
    Pair(_key, { key }) {
      if (!isMap(key)) return
      const [from = 0, to = 0] = key.range ?? []
      report(from, msg('yaml.braces', { braces: '{{' }), msg('yaml.quote', { example: `'{${text.slice(from, to)}}'` }))
    },
  })
  if (problems.length > 0) throw new AppError('bad-input', msg('yaml.invalid', { source }), { problems })
  keepDigitsOfTask(document, visit)
  return valueOf(document, source)
}

function valueOf(document: Document, source: string): unknown {
  try {
    return document.toJS({ maxAliasCount: MAX_ALIASES })
  } catch (cause) {
    if (isStackOverflow(cause)) throw cause
    // A merge key without a map, or too many aliases.
    throw new AppError('bad-input', msg('yaml.unreadable', { source, reason: (cause as Error).message }), {
      hint: msg('yaml.fewerReferences'),
      cause,
    })
  }
}

/** Returns a hint that shows the line with its value quoted, e.g. `url: '{{vars.base}}/x'`. */
function quotesFor(line: string): Text {
  const [, field = '', value = ''] = /^\s*((?:- )?(?:[\w$.-]+: )?)(.*\S)\s*$/.exec(line) ?? []
  return value === '' || /^["'{[|>]($|[^{])/.test(value)
    ? msg('yaml.quoteAll')
    : msg('yaml.quote', { example: `${field}'${value.replaceAll("'", "''")}'` })
}
