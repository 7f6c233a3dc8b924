import type { Document, YAMLError } from 'yaml'
import { AppError, type Problem } from '../errors.ts'
import { keepDigitsOfTask } from '../imports/yaml-numbers.ts'

/** Limit of YAML aliases, more than any task needs. It stops files whose aliases expand exponentially. */
const MAX_ALIASES = 100
const MAX_PROBLEMS = 5
const IN_QUOTES = 'Put it in quotes'

type Code = YAMLError['code']

/** Messages for common YAML mistakes. The default hint is to quote the value. */
const MISTAKES: Partial<Record<Code, { message: string; hint?: string }>> = {
  TAB_AS_INDENT: { message: 'This line is indented with a tab.', hint: 'Indent with spaces.' },
  BAD_INDENT: {
    message: 'The indentation of this line does not match the lines around it.',
    hint: 'Indent all fields of a group by the same number of spaces.',
  },
  MULTIPLE_DOCS: { message: 'A second YAML document begins here.', hint: 'Write only one task per file.' },
  MISSING_CHAR: {
    message: 'A quote or bracket was opened, but not closed.',
    hint: 'Add the missing quote or bracket.',
  },
  BLOCK_AS_IMPLICIT_KEY: { message: 'The value contains a colon and a space, which YAML reads as a new field.' },
  BAD_DQ_ESCAPE: {
    message: 'Within double quotes, a backslash begins an escape sequence.',
    hint: 'Use single quotes (in JSON, double the backslash). In a path, you can write / instead.',
  },
  BAD_SCALAR_START: { message: 'A value cannot begin with this character.' },
  UNEXPECTED_TOKEN: { message: 'There is more text after the end of the value.' },
}

/**
 * Reads a task file, YAML or JSON. Throws AppError `bad-input` that names each mistake with its line and how to fix it.
 * @param source where the text comes from, for messages.
 */
export async function readYaml(text: string, source: string): Promise<unknown> {
  const { isMap, LineCounter, parseDocument, visit } = await import('yaml')
  const lines = new LineCounter()
  const document = parseDocument(text, { merge: true, prettyErrors: false, lineCounter: lines, logLevel: 'error' })
  const problems: Problem[] = []
  /** Reports at most one problem per line, because further ones are often caused by the first. */
  const report = (offset: number | undefined, message: string, hint: string): void => {
    const path = `line ${lines.linePos(offset ?? 0).line}`
    if (problems.every((problem) => problem.path !== path)) problems.push({ path, message, hint })
  }

  for (const { code, message, pos } of document.errors) {
    const line = text.split('\n')[lines.linePos(pos[0]).line - 1] ?? ''
    if (code === 'DUPLICATE_KEY') {
      report(
        pos[0],
        `The field ${/^[^\s:]+/.exec(text.slice(pos[0]))?.[0] ?? ''} appears twice.`,
        'Remove one of them. To set several values, write a list: [a, b].',
      )
      continue
    }
    const mistake = MISTAKES[code] ?? { message: `${message}.`, hint: 'Correct this line.' }
    report(pos[0], mistake.message, mistake.hint ?? quotesFor(line))
  }
  visit(document, {
    Alias(_key, alias) {
      if (alias.resolve(document) === undefined)
        report(
          alias.range?.[0],
          `YAML reads a value that begins with * as a reference, and &${alias.source} is not defined.`,
          `${IN_QUOTES}: '*${alias.source}'`,
        )
    },
    Pair(_key, { key }) {
      if (!isMap(key)) return
      const [from = 0, to = 0] = key.range ?? []
      report(from, 'Without quotes, YAML does not read {{ as text.', `${IN_QUOTES}: '{${text.slice(from, to)}}'`)
    },
  })
  if (problems.length > 0)
    throw new AppError('bad-input', `${source} is not valid YAML or JSON:`, {
      problems: problems.slice(0, MAX_PROBLEMS),
    })
  keepDigitsOfTask(document, visit)
  return valueOf(document, source)
}

function valueOf(document: Document, source: string): unknown {
  try {
    return document.toJS({ maxAliasCount: MAX_ALIASES })
  } catch (cause) {
    // A merge key without a map, or too many aliases.
    throw new AppError('bad-input', `${source} cannot be read: ${(cause as Error).message}.`, {
      hint: 'Use << only with groups of fields that are marked with &name, and use fewer references (*name).',
      cause,
    })
  }
}

/** Returns a hint that shows the line with its value quoted, e.g. `url: '{{vars.base}}/x'`. */
function quotesFor(line: string): string {
  const [, field = '', value = ''] = /^\s*((?:- )?(?:[\w$.-]+: )?)(.*\S)\s*$/.exec(line) ?? []
  return value === '' || /^["'{[|>]($|[^{])/.test(value)
    ? 'Put the whole value in quotes.'
    : `${IN_QUOTES}: ${field}'${value.replaceAll("'", "''")}'`
}
