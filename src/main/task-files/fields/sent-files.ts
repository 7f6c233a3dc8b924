import { createReadStream } from 'node:fs'
import { problem, type Problem } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/data.ts'
import type { Text } from '../../../shared/messages/message.ts'
import { joinPath } from '../../../shared/plain-input.ts'
import { mapStrings } from '../../../shared/records.ts'
import { parseRowPath } from '../../../shared/task/data/uploads.ts'
import { parseTemplate } from '../../../shared/task/expressions/template-text.ts'
import { workloadsIn } from '../../../shared/task/scenarios/scenarios.ts'
import type { RequestSpec, TaskSpec, UploadSpec } from '../../../shared/task/task.ts'
import { extractedNames } from '../../../shared/task/values/expression-variables.ts'
import { knownNames } from '../../../shared/task/values/template-problems.ts'
import { encodingOf } from '../../../shared/text-encoding.ts'
import { lacksBraces } from '../../data/upload-files.ts'

/** Some files are sent as bytes: large ones, those that are no UTF-8, those of parts and those that rows name. */

interface SentFile {
  path: string
  /** Its bytes in base64, or where they are. */
  content: string | UploadSpec
  hint: Text
}

const BRACES = /\{\{[^{}\n]{1,200}\}\}|\{\{\s*['"]\{\{['"]\s*\}\}/g

/**
 * Reports those that are text with a variable of the task, which would be sent with its braces. Other braces are content.
 * @param written the task before its files were read. Bytes that it contained already are meant as bytes.
 */
export async function variablesInFiles(task: TaskSpec, written: object): Promise<Problem[]> {
  const seen = new Set<string>()
  mapStrings(written, (text) => (seen.add(text), text))
  const problems: Problem[] = []
  for (const { name, spec } of workloadsIn(task)) {
    const names = { ...knownNames(spec), env: null, step: extractedNames(spec) }
    const isVariable = (braces: string): boolean =>
      /^\{\{\s*(?:vars|step|draw)\./.test(braces) ||
      [braces, braces.replace(/^\{\{\s*/, '{{step.')].some((one) => parseTemplate(one, names).ok)
    const at = name === '' ? '' : `${joinPath('scenarios', name)}.`
    const files =
      spec.steps?.flatMap(({ request }, i) => filesOf(request, `${at}steps[${i}].request`, task)) ??
      filesOf(spec.request, `${at}request`, task)
    for (const { path, content, hint } of files) {
      const key = typeof content === 'string' ? content : content.hash
      const variable = seen.has(key) ? undefined : await variableIn(content, isVariable)
      seen.add(key)
      if (variable !== undefined) problems.push(problem(path, msg('upload.hasVariable', { variable }), hint))
    }
  }
  return problems
}

function filesOf(
  { bodyBase64, upload, bodyFile, multipart = [] }: RequestSpec,
  at: string,
  { data }: TaskSpec,
): SentFile[] {
  const ofRows = (rowPath: string | undefined, path: string): SentFile[] =>
    Object.values(data?.[parseRowPath(rowPath ?? '')?.data ?? '']?.files ?? {}).map((content) => ({
      path,
      content,
      hint: msg('upload.useColumn'),
    }))
  const one = (content: SentFile['content'] | undefined, path: string, hint: Text): SentFile[] =>
    content === undefined ? [] : [{ path, content, hint }]
  return [
    ...one(bodyBase64, `${at}.bodyFile`, msg('upload.saveAsText')),
    ...one(upload, `${at}.bodyFile`, msg('upload.makeSmaller')),
    ...ofRows(bodyFile, `${at}.bodyFile`),
    ...multipart.flatMap((part, i) => {
      const path = `${at}.multipart[${i}].file`
      return [...one(part.base64 ?? part.upload, path, msg('upload.useValue')), ...ofRows(part.file, path)]
    }),
  ]
}

/** A file with NUL is no text. Its braces are chance, or belong to a file within it. */
async function variableIn(
  content: string | UploadSpec,
  isVariable: (braces: string) => boolean,
): Promise<string | undefined> {
  if (typeof content !== 'string' && lacksBraces(content)) return undefined
  const chunks =
    typeof content === 'string'
      ? [Buffer.from(content, 'base64')]
      : createReadStream(content.path, { highWaterMark: 1_048_576 })
  const others = new Set<string>()
  let decoder: TextDecoder | undefined
  let text = ''
  for await (const chunk of chunks as AsyncIterable<Buffer>) {
    decoder ??= new TextDecoder(encodingOf(chunk))
    text = text.slice(-210) + decoder.decode(chunk, { stream: true })
    if (text.includes('\0')) return undefined
    for (const [braces] of text.matchAll(BRACES)) {
      if (!others.has(braces) && isVariable(braces)) return braces
      if (others.size < 10_000) others.add(braces)
    }
  }
  return undefined
}
