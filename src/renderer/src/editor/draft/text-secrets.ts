import { diffComm } from 'node-diff3'
import { mapBodySecrets, mapUrlSecrets, MASK } from '../../../../shared/task/masking.ts'
import { isSecretHeader, isSecretName } from '../../../../shared/task/secret-names.ts'
import { secretLiterals } from '../../../../shared/task/secrets/code-secrets.ts'

/** Keeps secrets out of the draft of a typed text. It need not be valid YAML, so this goes by lines, names and indentation. */

/** Besides the names that are secret anywhere. A name in capitals is likely to be a variable of `env`. */
const SECRET_KEY = /^(?:key|pfx|auth|env)$/i
const VARIABLE = /^[A-Z][A-Z\d_]+$/
const PUBLIC_KEY =
  /^(?:type|username|name|in|tokenUrl|clientId|scope|audience|credentialsIn|accessKeyId|region|service|domain|workstation)$/
/** A reference, the start of a block, a list of columns, a setting, or what is masked already. */
const NO_SECRET =
  /^(?:["']?(?:\w+ )?(?:\$\{[^}]*\}|\{\{.*\}\}|•••[^\s"']*)["']?|[|>][\d+-]*|\[.*\]|none|true|false|""|''|)\s*$/
/** A name, and what separates it from its value. */
const FIELD = /(["']?)([\w.$-]+)\1\s*[:=](?!\/\/)\s*/g
const QUOTED = /^(?:"(?:[^"\\]|\\.)*"|'(?:[^']|'')*')/

/** What the lines of a block hold: secrets with names, a login, one secret text, or names that only look secret. */
type Block = 'env' | 'auth' | 'text' | 'plain' | undefined

/** Masks what may be a secret. Every line keeps its number. */
export function maskText(text: string): string {
  const parents: { indent: number; block: Block }[] = []
  const hasSecretRows = /\bsecret["']?\s*:/.test(text)
  const isSecret = (name: string): boolean =>
    isSecretKey(name) || (name === 'content' && hasSecretRows) || (name === 'value' && text.includes('api-key'))
  let isInKey = false
  return text.replace(/^([ \t]*(?:- +)*)(\S.*)$/gm, (_, start: string, rest: string) => {
    const indent = start.length + (rest.startsWith('#') || /^[|>]/.test(rest) ? Infinity : 0)
    while (parents.length > 0 && parents.at(-1)!.indent >= indent) parents.pop()
    const block = parents.findLast((one) => one.block !== undefined)?.block
    const name = /^["']?([\w.$-]+)["']?\s*:/.exec(rest)?.[1]
    if (name !== undefined && block !== 'text') parents.push({ indent, block: blockOf(name, block, isSecret) })
    const isOfKey = isInKey && /^[\w+/=]+\s*$/.test(rest)
    isInKey = isOfKey || /BEGIN[A-Z ]*PRIVATE KEY/.test(rest)
    const isStray = (block === 'env' || block === 'auth') && name === undefined && !/^[#{}\]]/.test(rest)
    if (block === 'text' || isOfKey)
      return NO_SECRET.test(rest) || /^[}\],\s]+$/.test(rest) ? start + rest : start + MASK
    if (isStray) return start + (NO_SECRET.test(rest) ? rest : rest.replace(/^([\w-]+\s+(?=\S))?.*/, `$1${MASK}`))
    return start + maskAnywhere(block === 'plain' ? rest : maskInRequest(maskFields(rest, block, isSecret)))
  })
}

function isSecretKey(name: string): boolean {
  return !PUBLIC_KEY.test(name) && (isSecretHeader(name) || SECRET_KEY.test(name) || VARIABLE.test(name))
}

function blockOf(name: string, outer: Block, isSecret: (name: string) => boolean): Block {
  if (name === 'env' || name === 'auth') return name
  if (name === 'extract' || name === 'secret' || outer === 'plain') return 'plain'
  return isSecretIn(outer, name, isSecret) ? 'text' : undefined
}

function isSecretIn(block: Block, name: string, isSecret: (name: string) => boolean): boolean {
  return block === 'env' || (block === 'auth' ? !PUBLIC_KEY.test(name) : isSecret(name))
}

/** Masks the values of the secret fields of a line, also between braces, and after a forgotten colon. */
function maskFields(line: string, outer: Block, isSecret: (name: string) => boolean): string {
  const [, word = '', gap = '', more = ''] = /^([\w-]+)(\s+)([^\s:=].*)$/.exec(line) ?? []
  if (isSecretName(word) && !NO_SECRET.test(more)) return word + gap + MASK
  let [block, masked, end] = [outer, '', 0]
  for (const { 0: field, 2: name = '', index } of line.matchAll(FIELD)) {
    const at = index + field.length
    const rest = line.slice(at)
    if (index < end) continue
    if ((name === 'env' || name === 'auth') && /^\{(?!\{)/.test(rest)) block = name
    else if (name === 'extract') block = 'plain'
    else if (block === 'plain') continue
    else if (isSecretIn(block, name, isSecret)) {
      const isInBraces = line.slice(0, index).includes('{')
      const quoted = QUOTED.exec(rest)?.[0]
      const isClosed = quoted !== undefined && /^\s*(?:[,});#]|$)/.test(rest.slice(quoted.length))
      const value = isClosed
        ? quoted
        : isInBraces
          ? /^(?:\$\{\w*\}|(?!\s*\}[\s,}]*$|,\s*[\w"']+\s*:).)*/.exec(rest)![0]
          : rest
      const quote = isClosed ? quoted[0]! : ''
      masked += line.slice(end, at) + (NO_SECRET.test(value) ? value : quote + MASK + quote)
      end = at + value.length
    } else if (block === 'auth' && !line.slice(0, index).includes('{')) break
  }
  return masked + line.slice(end)
}

/** The parameters of a URL and the fields of a body. */
function maskInRequest(line: string): string {
  const mask = (value: string, name: string): string =>
    PUBLIC_KEY.test(name) || name === 'secret' || NO_SECRET.test(value) || /\{\{|•••/.test(value) ? value : MASK
  const masked = /\bextract["']?\s*:/.test(line) ? line : mapBodySecrets(line, mask)
  return masked.replace(/\?[^\s"']+/g, (query) => mapUrlSecrets(query, mask))
}

/** Passwords in addresses, keys on one line, and secrets in code. */
function maskAnywhere(line: string): string {
  const masked = line
    .replace(/((?:\/\/|proxy["']?\s*:\s*)[^\s:@/]*):(?!\{\{|\$\{)[^\s@/]+@/g, `$1:${MASK}@`)
    .replace(/(BEGIN[A-Z ]*PRIVATE KEY-*)[^-].*/, `$1${MASK}`)
  return secretLiterals(masked).reduceRight(
    (rest, { start, value }) =>
      value.includes(MASK) ? rest : rest.slice(0, start) + MASK + rest.slice(start + value.length),
    masked,
  )
}

/** Gives the lines of a masked text that the user has not changed their values from the text of the task. */
export function unmaskText(masked: string, textOfTask: string): string {
  const lines = textOfTask.split('\n')
  let at = 0
  return diffComm(maskText(textOfTask).split('\n'), masked.split('\n'))
    .flatMap(({ common, buffer1, buffer2 }) => {
      const start = at
      at += (common ?? buffer1).length
      return common === undefined ? buffer2 : lines.slice(start, at)
    })
    .join('\n')
}
